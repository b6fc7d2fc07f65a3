// The records of the Java side, which documents their fields. A long arrives as a string, and a null field is absent.

type State = 'LEADER' | 'FOLLOWER' | 'LEARNER' | 'NO_LEADER' | 'REFUSES' | 'SILENT' | 'PENDING';
type Action = 'KILL' | 'PAUSE' | 'SLOW' | 'CUT' | 'HEAL';
type Figures = {
  version: string; term: string; lag?: number; stalenessMillis?: number; callsPerSecond?: number; latencyMillis?: number;
  sizeBytes: number; quotaBytes: number; spaceWarning: string; clockWarning: string;
};
type Member = { id: string; name: string; address: string; state: State; figures?: Figures };
type Site = {
  id: string; name: string; role?: 'LEADS' | 'FOLLOWS' | 'SUPERSEDED'; hasLeader: boolean; revision: string; conflicts: number;
  options: string; localOptions?: string; source?: { id: string; endpoints: string; listedAs?: string }; members: Member[];
};
type Link = { from: string; to: string; prefix?: string; trouble: string; behindMillis?: number };
type Problem = { site: string; critical: boolean; text: string; advice: string };
type Picture = { sites: Site[]; links: Link[]; problems: Problem[] };
type Moment = { number: number; time: number; picture: Picture };
type Buttons = { offered: Action[]; active?: Action };
type Update = { readOnly: boolean; tour: boolean; moments: Moment[]; buttons: Record<string, Buttons | undefined> };

type Bytes = { base64: string; text: string; size: number; plain: boolean };
type Listing = { entries: { key: string; name: string; folder: boolean }[]; next?: string; keys: number };
type SpaceRow = { name: Bytes; folder: boolean; depth: number; keys: number; bytes: number; writes: number; others: number };
type Details = {
  key: Bytes; value?: Bytes; json?: string; modRevision: string; createRevision: string; version: string; lease?: string; hash: string;
};
type Version = { revision: string; version: string; size: number; lines: string[]; abridged: boolean; stamp?: { millis: string; author: string } };
type Lease = { id: string; remainingSeconds: number; grantedSeconds: number; keyCount: number; keys: Bytes[] };
type Participant = { lease: string; kind: string; value: Bytes; sinceRevision: string };
type HeldLock = { name: Bytes; holders: Participant[]; waiters: Participant[]; waiting: number; hasMore: boolean };
type Change = { revision: string; key: Bytes; value?: Bytes };
type Conflict = { key: Bytes; versions: string; sides: { site: string; timeMillis: number; value?: Bytes; json?: string }[] };

type Harm = { response: number; text: string; lost: boolean };
type CallResult = {
  member: string; action: string; key: string; timeMillis: number; latencyMillis: number;
  result?: { value?: Bytes; revision: string; stalenessMillis?: number };
  failure?: { reason: string; unknown: boolean };
  recipe: { command: string; java: string };
};
type Second = { level: string; sent: number; answered: number; latencyMillis?: number; stalenessMillis?: number };

/** The result of each call of the class ApiRoutes. */
type Results = {
  update: Update;
  list: Listing;
  search: Listing;
  space: SpaceRow[];
  key: Details;
  history: { changes: Version[]; older?: string; compacted: boolean };
  version: { details: Details; lines: string[] };
  leases: { total?: number; next?: string; leases: Lease[]; locks: HeldLock[] };
  watch: { events: Change[]; count: number; next: string; gap: boolean };
  conflicts: { prefixes: string[]; conflicts: Conflict[]; next?: string };
  read: CallResult;
  load: Second[];
  write: CallResult;
  save: { changed: boolean; current: Details };
  back: { changed: boolean; current: Details };
  delete: { changed: boolean; current: Details };
  resolve: boolean;
  fault: Update['buttons'];
  step: { responses: CallResult[]; harms: Harm[]; sales: ('SOLD' | 'OVERSOLD' | 'NONE_LEFT')[]; conclusion: string };
};

/** What every view gets: the moments so far, the newest picture, the chosen site and the parameters of the address. */
type View = Update & { picture: Picture; site: Site; params: URLSearchParams };
