// Edits a key. A save names the revision that the person has seen, so it never overwrites an unseen change.
import { call, useAction } from './api.js';
import { editable, Notice, submitted, toBase64, toText, typed, Value } from './parts.js';
import { html, useEffect, useRef, useState } from './preact.js';

/** Unsaved texts by key, with the version that each is based on. They survive a visit to another view, and a restore. */
export const drafts = new Map(/** @type {[string, {text: string, base?: Details}][]} */ ([]));
addEventListener('beforeunload', (event) => drafts.size > 0 && event.preventDefault());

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
  const [restored] = useState(drafts.get(id));
  const base = restored ? restored.base : seen;
  const [stored] = useState(() => editable(base?.value));
  const [text, setText] = useState(restored?.text ?? stored.text);
  const [name, setName] = useState(toText(atob(place.prefix)));
  const [clash, setClash] = useState(/** @type {Details | null} */ (null));
  const action = useAction();
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  useEffect(() => /** @type {HTMLElement | undefined} */ (form.current?.elements[0])?.focus(), []);

  const key = place.key || toBase64(name);
  const theirs = clash?.key.base64 === key ? clash : null;
  const edit = (/** @type {string} */ next) => {
    drafts.set(id, { text: next, base });
    setText(next);
  };
  const close = (saved = '') => {
    drafts.delete(id);
    done(saved);
  };
  const save = ({ modRevision: revision = '0', hash = '' } = {}) =>
    action.run(async () => {
      const value = stored.encode(text);
      const { changed, current } = await call('save', { site: place.site, key, value, revision, hash });
      if (changed) close(key);
      else setClash(current);
    });
  return html`
    <form class="stack" ref=${form} onSubmit=${submitted(() => save(base))}>
      <${Notice} tone="warn" text=${restored && 'This is your unsaved text from before. Cancel discards it.'} />
      ${!place.key && html`<label>Key<input required value=${name} onInput=${typed(setName)} /></label>`}
      <label>
        ${stored.kind === 'Binary' ? 'Value, in Base64 because a browser would change some of its bytes' : 'Value'}
        <textarea rows="10" spellcheck=${false} value=${text} onInput=${typed(edit)}></textarea>
      </label>
      <p class="row">
        <button class="primary" aria-disabled=${action.busy}>Save</button>
        <button type="button" onClick=${() => close()}>Cancel</button>
      </p>
      <${Notice} text=${action.error} />
      ${theirs && html`
        <${Clash} theirs=${theirs} isNew=${!base?.value} />
        <p><button type="button" class="danger" onClick=${() => save(theirs)}>Replace it with my text</button></p>`}
    </form>`;
}
