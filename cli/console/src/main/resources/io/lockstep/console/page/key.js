// One key: its value, its history, and the ways to change it.
import { call, useAction, useResult } from './api.js';
import { drafts, Editor } from './editor.js';
import { address, Badge, Card, editable, figure, grouped, Notice, Pending, usePages, Value } from './parts.js';
import { html, useEffect, useMemo, useRef, useState } from './preact.js';

/** @typedef {import('./keys.js').Place} Place */

/** @type {Record<string, string>} */
const LINES = { '+': 'added', '-': 'removed', '…': 'muted' };

/** @param {{place: Place, newest: string}} props */
function History({ place: { site, key }, newest }) {
  const pages = usePages('0');
  const history = useResult('history', { site, key, revision: pages.from });
  useEffect(() => {
    if (history.result && pages.from === '0') history.reload();
  }, [newest]);
  return html`
    <${Card} title="History" hint="What each write changed, since the key was last created.">
      <${Pending} of=${history} />
      ${history.result?.changes.map(({ version, revision, size, lines }) => html`
        <div class="version">
          <h3>Version ${grouped(version)} <span class="muted">revision ${grouped(revision)} · ${figure(size, 'B')}</span></h3>
          <pre class="value diff" tabindex="0">${lines.map((line) => html`<span class=${LINES[line[0]]}>${line}</span>`)}</pre>
        </div>`)}
      ${history.result?.compacted && html`<p class="muted">Older versions were compacted, so the last one here is shown whole.</p>`}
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

/** @param {{details: Details}} props */
function Contents({ details: { value, json, version, modRevision, createRevision, lease, hash } }) {
  const { kind } = useMemo(() => editable(value), [hash]);
  return value
    ? html`
      <p class="row">
        <${Badge}>${json ? 'JSON' : kind} · ${figure(value.size, 'B')}<//>
        <${Badge}>Version ${grouped(version)}<//>
        <${Badge}>Changed at revision ${grouped(modRevision)}<//>
        <${Badge}>Created at revision ${grouped(createRevision)}<//>
        ${lease && html`<${Badge}>Lease ${lease}<//>`}
      </p>
      <${Value} value=${value} json=${json} />`
    : html`<p class="empty">This key does not exist. If it was deleted, <code>kv history KEY</code> shows its values.</p>`;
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
      ${task.edit ? html`<${Editor} place=${place} seen=${task.edit} done=${done} />` : html`<${Contents} details=${details} />`}
    <//>
    ${details.value && html`<${History} place=${place} newest=${details.modRevision} />`}`;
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
