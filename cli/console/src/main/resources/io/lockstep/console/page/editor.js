// Edits a key. A save names the revision that the person has seen, so it never overwrites an unseen change.
import { call, useAction } from './api.js';
import { editable, Notice, submitted, toBase64, toText, typed, Value } from './parts.js';
import { html, useEffect, useRef, useState } from './preact.js';

/**
 * What a person has typed, and the version that it is based on. A new key consists of the bytes of folder, and the name.
 * @typedef {ReturnType<typeof editable> & {folder: string, name: string, base?: Details}} Draft
 */

/** Unsaved drafts by key. They survive a visit to another view, and a restore. */
export const drafts = new Map(/** @type {[string, Draft][]} */ ([]));
addEventListener('beforeunload', (event) => drafts.size > 0 && event.preventDefault());

/**
 * The field for a new key's name starts with the prefix, unless a text field would change some of its bytes.
 * @type {(prefix: string, base?: Details) => Draft}
 */
function newDraft(prefix, base) {
  const name = toText(atob(prefix)).replace(/[\r\n]/g, '');
  return { ...editable(base?.value), base, ...(toBase64(name) === prefix ? { folder: '', name } : { folder: atob(prefix), name: '' }) };
}

/** @param {string} bytes one character for each byte */
const escaped = (bytes) => bytes.replace(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);

/** @param {{theirs: Details, isNew: boolean}} props */
function Clash({ theirs, isNew }) {
  const what = isNew ? 'This key exists already' : `Somebody else has ${theirs.value ? 'changed' : 'deleted'} this key`;
  return html`
    <${Notice} text="${what}, so your text was not saved.${theirs.value ? ' Its value is now:' : ''}" />
    ${theirs.value && html`<${Value} value=${theirs.value} />`}`;
}

/** @param {{place: import('./keys.js').Place, seen?: Details, done: (key?: string) => void}} props */
export function Editor({ place, seen, done }) {
  const id = place.key;
  const [draft, setDraft] = useState(() => drafts.get(id) ?? newDraft(place.prefix, seen));
  const [note, setNote] = useState(drafts.has(id) ? 'This is your unsaved text from before. Cancel discards it.' : '');
  const [clash, setClash] = useState(/** @type {Details | null} */ (null));
  const action = useAction();
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  useEffect(() => /** @type {HTMLElement | undefined} */ (form.current?.elements[0])?.focus(), []);

  const key = place.key || btoa(draft.folder + atob(toBase64(draft.name)));
  const [base, theirs] = [draft.base, clash].map((version) => (version?.key.base64 === key ? version : undefined));
  const lease = (theirs ?? base)?.lease;
  const edit = (/** @type {Partial<Draft>} */ change) => {
    const next = { ...(drafts.get(id) ?? draft), ...change };
    drafts.set(id, next);
    setDraft(next);
  };
  const close = (saved = '') => {
    drafts.delete(id);
    done(saved);
  };
  const save = ({ modRevision: revision = '0', hash = '' } = {}) =>
    action.run(async () => {
      const sent = drafts.get(id);
      const { changed, current } = await call('save', { site: place.site, key, value: draft.encode(draft.text), revision, hash });
      setClash(changed ? null : current);
      if (changed && drafts.get(id) === sent) close(key);
      else if (changed && drafts.has(id)) {
        edit({ base: current });
        setNote('The save has succeeded, but what you typed meanwhile is not saved yet.');
      }
    });
  return html`
    <form class="stack" ref=${form} onSubmit=${submitted(() => save(base))}>
      <${Notice} tone="warn" text=${note} />
      ${!place.key && html`
        <label>${draft.folder ? `Key, after ${escaped(draft.folder)}` : 'Key'}
          <input required value=${draft.name} onInput=${typed((name) => edit({ name }))} />
        </label>`}
      <label>
        ${draft.kind === 'Binary' ? 'Value, in Base64 because a browser would change some of its bytes' : 'Value'}
        <textarea rows="10" spellcheck=${false} value=${draft.text} onInput=${typed((text) => edit({ text }))}></textarea>
      </label>
      <p class="row">
        <button class="primary" aria-disabled=${action.busy}>Save</button>
        <button type="button" onClick=${() => close()}>Cancel</button>
      </p>
      <${Notice} text=${action.error} />
      ${theirs && html`<${Clash} theirs=${theirs} isNew=${!base?.value} />`}
      <${Notice} tone="warn" text=${lease && `The key has the lease ${lease}, so your text will be deleted when that lease ends.`} />
      ${theirs && html`<p><button type="button" class="danger" onClick=${() => save(theirs)}>Replace it with my text</button></p>`}
    </form>`;
}
