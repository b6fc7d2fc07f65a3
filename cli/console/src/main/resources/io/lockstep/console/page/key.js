// One key: its value, its history, and the ways to change it.
import { call, useAction, useResult } from './api.js';
import { drafts, Editor } from './editor.js';
import { address, Badge, Card, editable, figure, grouped, LongText, Notice, Pending, usePages, Value } from './parts.js';
import { html, useEffect, useMemo, useRef, useState } from './preact.js';

/** @typedef {import('./keys.js').Place} Place */

/** @type {Record<string, string>} */
const LINES = { '+': 'added', '-': 'removed', '…': 'muted' };

/** @param {{site: string, seen: Details, to: string, at: string, done: () => void}} props */
function Return({ site, seen, to, at, done }) {
  const action = useAction();
  const write = async () => {
    const { changed } = await call('back', { site, key: seen.key.base64, to, at, revision: seen.modRevision, hash: seen.hash });
    if (!changed) throw new Error('Somebody else has changed this key, so nothing was written. Cancel, and look at it again.');
    done();
  };
  return html`
    <p class="row">
      ${seen.value ? `Replace version ${grouped(seen.version)} by this value?` : 'Create the key again with this value?'}
      <button class="danger" aria-disabled=${action.busy} onClick=${() => action.run(write)}>Write it</button>
      <button onClick=${done}>Cancel</button>
    </p>
    <${Notice} text=${action.error} />`;
}

/** @param {{millis: string, author: string} | undefined} stamp */
const whoAndWhen = (stamp) => (stamp ? `${new Date(Number(stamp.millis)).toLocaleString()} · ${stamp.author || 'author unknown'}` : 'time and author unknown');

/** @param {string} text */
const marked = (text) => text.split('\n').map((line) => html`<span class=${LINES[line[0]]}>${line}</span>`);

/** @param {{lines: string[]}} props */
const Difference = ({ lines }) => html`<${LongText} kind="diff" text=${lines.join('\n')} render=${marked} />`;

/** @param {{request: object, revision: string, part: string}} props */
function Whole({ request, revision, part }) {
  const { result, error } = useResult('version', request);
  if (result?.details.modRevision !== revision) return html`<${Pending} of=${{ error }} />`;
  return part === 'change' ? html`<${Difference} lines=${result.lines} />` : html`<${Value} ...${result.details} />`;
}

/** @param {{change: Version, request: object, children: unknown}} props the request reads the version whole */
function Written({ change: { revision, lines, abridged }, request, children }) {
  const [part, setPart] = useState('');
  const toggle = (/** @type {string} */ each) => html`
    <button aria-pressed=${each === part} onClick=${() => setPart(each === part ? '' : each)}>${`Whole ${each}`}</button>`;
  return html`
    ${part ? html`<${Whole} request=${request} revision=${revision} part=${part} />` : html`<${Difference} lines=${lines} />`}
    <div class="row">${toggle('value')}${abridged && toggle('change')}${children}</div>`;
}

/** @param {{place: Place, details: Details, readOnly: boolean, changed: () => void}} props */
function History({ place: { site, key }, details, readOnly, changed }) {
  const pages = usePages('0');
  const history = useResult('history', { site, key, revision: pages.from });
  const [back, setBack] = useState(/** @type {{to: string, seen: Details} | undefined} */ (undefined));
  useEffect(() => {
    if (history.result && pages.from === '0') history.reload();
  }, [details.modRevision]);
  const done = () => {
    setBack(undefined);
    changed();
  };
  const offer = (revision = '', at = '') => (back?.to === revision
    ? html`<${Return} site=${site} seen=${back.seen} to=${revision} at=${at} done=${done} />`
    : html`<button onClick=${() => setBack({ to: revision, seen: details })}>Go back to this version</button>`);
  const changes = history.result?.changes ?? [];
  // A version is read at the last revision that has it, because the revision that wrote it may be compacted.
  const request = (i = 0) => ({ site, key, revision: i === 0 ? pages.from : String(BigInt(changes[i - 1].revision) - 1n) });
  return html`
    <${Card} title="History" hint="What each write changed, who made it and when.">
      <${Pending} of=${history} />
      ${changes.map(({ version, revision, size, stamp }, i) => html`
        <div class="version" key=${revision}>
          <h3>
            ${version === '0' ? 'Deleted' : `Version ${grouped(version)}`}${' '}
            <span class="muted">revision ${grouped(revision)} · ${version === '0' ? '' : `${figure(size, 'B')} · `}${whoAndWhen(stamp)}</span>
          </h3>
          ${version !== '0' && html`
            <${Written} change=${changes[i]} request=${request(i)}>${!readOnly && revision !== details.modRevision && offer(revision, request(i).revision)}<//>`}
        </div>`)}
      ${history.result?.changes.length === 0 && html`<p class="muted">No change was found. <code>kv history KEY</code> searches for longer.</p>`}
      ${history.result?.compacted && html`<p class="muted">Older versions were compacted, so the last one here is shown as if it were new.</p>`}
      ${pages.buttons(history.result?.older)}
    <//>`;
}

/** @param {{site: string, seen: Details, done: () => void}} props */
function Deletion({ site, seen, done }) {
  const action = useAction();
  const remove = async () => {
    const { changed } = await call('delete', { site, key: seen.key.base64, revision: seen.modRevision, hash: seen.hash });
    if (!changed) throw new Error('Somebody else has changed this key, so it was not deleted. Cancel, and look at it again.');
    done();
  };
  return html`
    <p class="row">
      Delete version ${grouped(seen.version)} of this key?
      <button class="danger" aria-disabled=${action.busy} onClick=${() => action.run(remove)}>Delete it</button>
      <button onClick=${done}>Cancel</button>
    </p>
    <${Notice} text=${action.error} />`;
}

/** @param {{site: string, details: Details}} props */
function Contents({ site, details: { value, json, version, modRevision, createRevision, lease, hash } }) {
  const { kind } = useMemo(() => editable(value), [hash]);
  return value
    ? html`
      <p class="row">
        <${Badge}>${json ? 'JSON' : kind} · ${figure(value.size, 'B')}<//>
        <${Badge}>Version ${grouped(version)}<//>
        <${Badge}>Changed at revision ${grouped(modRevision)}<//>
        <${Badge}>Created at revision ${grouped(createRevision)}<//>
        ${lease && html`<a class="badge" href=${address('leases', { site, lease })}>Lease ${lease}</a>`}
      </p>
      <${Value} value=${value} json=${json} />`
    : html`<p class="empty">This key does not exist.</p>`;
}

/** @param {{place: Place, readOnly: boolean, focus: () => void}} props */
function StoredKey({ place, readOnly, focus }) {
  const loading = useResult('key', { site: place.site, key: place.key }, 2000);
  const [task, setTask] = useState(/** @type {{edit?: Details, remove?: Details}} */ ({ edit: drafts.get(place.key)?.base }));
  const details = loading.result;
  if (!details) return html`<${Card}><${Pending} of=${loading} /><//>`;
  const done = () => {
    setTask({});
    loading.reload();
    focus();
  };
  const tools = !readOnly && !task.edit && html`
    <span class="row">
      <button onClick=${() => setTask({ edit: details })}>${details.value ? 'Edit' : 'Create'}</button>
      ${details.value && html`<button onClick=${() => setTask({ remove: details })}>Delete</button>`}
    </span>`;
  return html`
    <${Card} title=${html`<code>${details.key.text}</code>`} tools=${tools}>
      <${Pending} of=${loading} />
      ${task.remove && html`<${Deletion} site=${place.site} seen=${task.remove} done=${done} />`}
      ${task.edit ? html`<${Editor} place=${place} seen=${task.edit} done=${done} />` : html`<${Contents} site=${place.site} details=${details} />`}
    <//>
    <${History} place=${place} details=${details} readOnly=${readOnly} changed=${done} />`;
}

/** @param {{place: Place, readOnly: boolean}} props */
export function Key({ place, readOnly }) {
  const panel = useRef(/** @type {HTMLElement | null} */ (null));
  const focus = () => panel.current?.focus();
  useEffect(() => void (place.key && focus()), []);
  const created = (key = '') => location.assign(address('keys', { ...place, key }));
  return html`
    <div class="stack" tabindex="-1" ref=${panel}>
      ${place.key
        ? html`<${StoredKey} place=${place} readOnly=${readOnly} focus=${focus} />`
        : html`<${Card} title="New key"><${Editor} place=${place} done=${created} /><//>`}
    </div>`;
}
