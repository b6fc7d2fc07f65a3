// What to do about each kind of problem. The class ProblemDetector names these entries, and the manual has the whole procedures.

/** @type {(site: Site, words: string) => string} */
const kv = (site, words) => `kv ${words}${site.options}`;

/**
 * Returns a command that acts on the processes of a site, if "kv up" has created it.
 * @type {(site: Site, words: string) => string | false}
 */
const local = (site, words) => site.localOptions !== undefined && `kv ${words}${site.localOptions}`;

/**
 * @param {Site} site
 * @param {Site[]} sites
 */
function standbySteps(site, sites) {
  const { id = '', endpoints = '', listedAs = '' } = site.source ?? {};
  const source = sites.find((each) => each.id === id);
  if (!source) return [{ text: 'This site is not a standby any more.' }];
  // A wipe removes the name of a local site too. Only the first local site is sure to get a standby from "kv up".
  const name = [...'bcdefghijklmnopqrstuvwxyz'].find((letter) => !sites.some((each) => each.name === letter));
  const again = site.localOptions === undefined && !source.localOptions?.includes(' --site ') && local(source, `up --site ${name}`);
  return [
    { text: 'The leading site keeps serving, unless it has a site lease. Check whether only this machine fails to reach the standby.', command: kv(site, 'endpoint health') },
    again
      ? { text: 'If "kv down --wipe" has removed the standby, create a new one.', command: again }
      : { text: 'If its members are down, start them. They catch up by themselves.', command: local(site, 'up') },
    { text: 'If its members run, but have lost their data, make it a standby again.', command: kv(site, `site follow ${endpoints}`) },
    ...(listedAs ? [{ text: 'If it is gone for good, or has other addresses now, remove it from the leading site.', command: kv(source, `site forget ${listedAs}`) }] : []),
  ];
}

/** @typedef {{title: string, steps: {text: string, command?: string | false}[], manual: string}} Advice */

/** @type {(site: Site, sites: Site[]) => Record<string, Advice>} */
export const adviceFor = (site, sites) => ({
  injected: {
    title: 'A member was cut off, slowed down or paused on purpose',
    steps: [
      { text: 'The picture of the cluster marks the member. Select it, and press Heal. It then catches up by itself.' },
      ...(local(site, '') ? [
        { text: 'In a terminal, you can end cuts and delays too.', command: local(site, 'heal') },
        { text: 'Starting a paused member resumes it.', command: local(site, 'start all') },
      ] : []),
    ],
    manual: 'docs/use/lab.md#faults-on-demand',
  },
  member: {
    title: 'A member does not answer',
    steps: [
      { text: 'Nothing is lost, and the site works as long as a majority runs. Check whether only this machine fails to reach the member.', command: kv(site, 'endpoint status -w table') },
      { text: "Read the member's log, and start it again. It catches up by itself.", command: local(site, 'start all') },
      { text: 'If its disk is lost, replace the member. Never put an older copy of its data in place.' },
    ],
    manual: 'docs/operate/recovery.md#a-member-is-down',
  },
  majority: {
    title: 'There is no leader',
    steps: [
      { text: 'An election takes a few seconds. If it takes longer, more than half of the voters must run and reach each other again.', command: kv(site, 'endpoint status -w table') },
      { text: 'Start the missing members, or repair the network between their peer ports. That loses nothing. Stale reads work meanwhile.', command: local(site, 'start all') },
      { text: 'Only if their disks are gone for good, let one member continue alone, as the manual shows.' },
    ],
    manual: 'docs/operate/recovery.md#the-majority-is-lost',
  },
  partition: {
    title: 'A member has no contact with the leader',
    steps: [
      { text: 'This is normal for a few seconds after a start or an election. The other members keep serving.' },
      { text: "If it lasts, check that the members reach each other's peer addresses, and look for refused certificates in its log.", command: kv(site, 'member list -w table') },
    ],
    manual: 'docs/operate/recovery.md#a-member-is-down',
  },
  site: {
    title: 'No member of a site answers',
    steps: [
      { text: 'The site may be healthy, and only unreachable from here. Check the addresses and the certificates.', command: kv(site, 'endpoint health') },
      { text: 'If the members are down, start them. Nothing is lost while a majority of their disks is intact.', command: local(site, 'up') },
      { text: 'If the site is gone, promote its standby, or restore a backup. Either may lack the newest writes. Sites that share a prefix with it continue by themselves.' },
    ],
    manual: 'docs/operate/recovery.md#a-site-is-lost',
  },
  standby: { title: 'A standby is down, or has lost its data', steps: standbySteps(site, sites), manual: 'docs/operate/sites.md#set-up-a-standby' },
  archive: {
    title: 'The archive lags',
    steps: [
      { text: 'The cluster works, but its newest writes would be lost with its disks. See up to which time the archive reaches; URL is the members’ --archive.', command: 'kv archive status URL' },
      { text: "The leader's log says why it can't write. If it says nothing, check that every member has --archive." },
      { text: 'Once the store works again, the leader catches up by itself.' },
    ],
    manual: 'docs/operate/archive.md#monitoring',
  },
  link: {
    title: 'Replication between sites is broken or late',
    steps: [
      { text: 'Ask the site what is wrong. The line "problem" names the command that fixes it.', command: kv(site, 'site status') },
      { text: 'After an outage, the sites catch up by themselves. A link that somebody has cut stays down until "kv site heal" runs at the site that cut it.' },
    ],
    manual: 'docs/operate/sites.md',
  },
  slow: {
    title: 'A member is slow or stalled',
    steps: [
      { text: 'See whether it is catching up.', command: kv(site, 'lag') },
      { text: 'If it is not, check its CPU and its disk with "dmesg" and "iostat -x 1". It takes part again once they recover.' },
    ],
    manual: 'docs/operate/recovery.md#a-disk-hangs',
  },
  latency: {
    title: 'A disk or a link is slow',
    steps: [
      { text: 'The member still serves, but its clients wait longer. See whether it keeps up.', command: kv(site, 'lag') },
      { text: 'Check a disk with "iostat -x 1", and a link with "ping". A member in another region needs nothing.' },
    ],
    manual: 'docs/operate/monitoring.md#a-slow-member',
  },
  space: {
    title: 'Space is short',
    steps: [
      { text: 'Delete the keys that you can spare. Then drop the history, which cannot be undone.', command: kv(site, 'compact latest --physical --command-timeout 10m') },
      { text: 'Release the space on disk.', command: kv(site, 'defrag --command-timeout 10m') },
      { text: 'If the alarm is raised, allow writes again. If it returns, raise --quota-backend-bytes or enlarge the disk.', command: kv(site, 'alarm disarm') },
      { text: 'To keep history from piling up, start each member with a retention, such as --auto-compaction-retention 72h.' },
    ],
    manual: 'docs/operate/recovery.md#a-disk-is-full',
  },
  clock: {
    title: 'A clock is wrong',
    steps: [
      { text: 'On the machine of each member, see whether the clock is synchronised, and correct it.', command: 'timedatectl' },
      { text: 'Changes keep the times that the leader gave them. To go back to one of those, name its revision.' },
    ],
    manual: 'docs/operate/monitoring.md#a-wrong-clock',
  },
  corrupt: {
    title: "The members' data differs",
    steps: [
      { text: 'Find the member that differs from the majority.', command: kv(site, 'alarm list') },
      { text: 'Stop it, move its data away, and replace it. Only then allow writes again.', command: kv(site, 'alarm disarm') },
    ],
    manual: 'docs/operate/recovery.md#a-member-is-corrupt',
  },
  login: {
    title: 'A member refuses the console',
    steps: [
      { text: 'If authentication was turned on or the password has changed, start the console again with --user NAME.' },
      { text: 'If another site has other users or certificates, add --other-user and --other-cacert.' },
    ],
    manual: 'docs/operate/security.md',
  },
});
