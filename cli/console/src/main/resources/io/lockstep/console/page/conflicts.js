// The view Conflicts: the versions of each key side by side, and the buttons that resolve them.
import { call, useAction, useResult } from './api.js';
import { Badge, Card, Notice, Pending, submitted, toBase64, typed, usePages, Value } from './parts.js';
import { html, useState } from './preact.js';

/** @param {{conflict: Conflict, readOnly: boolean, resolve: (versions: string, base64?: string) => void}} props */
function Versions({ conflict: { key, versions, sides }, readOnly, resolve }) {
  // A merged text replaces only the versions that were shown when it was last edited.
  const [merged, setMerged] = useState({ text: '', versions });
  return html`
    <${Card} title=${html`<code>${key.text}</code>`} hint="These sites wrote the key without knowing of each other's write.">
      <div class="sides">
        ${sides.map(({ site, timeMillis, value, json }, i) => html`
          <div class="stack" key="${site} ${timeMillis}">
            <h3 class="row">
              Site ${site}
              <${Badge} tone=${i === 0 ? 'lead' : ''}>${i === 0 ? 'Visible' : 'Hidden'}<//>
              <span class="muted">${new Date(timeMillis).toLocaleString('sv')}</span>
            </h3>
            ${value ? html`<${Value} value=${value} json=${json} />` : html`<p class="value"><i>deleted</i></p>`}
            ${!readOnly && html`<p><button onClick=${() => resolve(versions, value?.base64)}>Keep the ${value ? 'value' : 'deletion'} of ${site}</button></p>`}
          </div>`)}
      </div>
      ${!readOnly && html`
        <form class="row" onSubmit=${submitted(() => resolve(merged.versions, toBase64(merged.text)))}>
          <textarea rows="1" required aria-label="Merged value" placeholder="Or type a merged value" value=${merged.text}
              onInput=${typed((text) => setMerged({ text, versions }))}></textarea>
          <button>Use merged value</button>
        </form>`}
    <//>`;
}

/** @param {{view: View}} props */
export function Conflicts({ view: { site, readOnly } }) {
  const pages = usePages('');
  const loading = useResult('conflicts', { site: site.id, from: pages.from }, 2000);
  const action = useAction();
  const [resolved, setResolved] = useState('');
  /** @type {(key: Bytes) => (versions: string, value?: string) => void} */
  const resolver = (key) => (versions, value) =>
    action.run(async () => {
      setResolved('');
      const succeeded = await call('resolve', { site: site.id, versions, value });
      loading.reload();
      if (!succeeded) throw new Error(`${key.text} has other versions by now, so nothing was changed. Choose again, or edit your merged value.`);
      setResolved(`${key.text} is resolved. The other sites get the result like any other write.`);
    });
  const { prefixes = [], conflicts = undefined, next = undefined } = loading.result ?? {};
  const none = prefixes.length > 0 ? `No open conflicts below ${prefixes.join(', ')}` : 'This site shares no prefix, so it can have no conflicts.';
  return html`
    <${Pending} of=${loading} />
    <${Notice} text=${action.error} />
    <${Notice} tone="good" text=${resolved} />
    ${conflicts?.length === 0 && html`<${Card}><p class="empty">${pages.from ? 'No conflicts are left on this page.' : none}</p><//>`}
    ${conflicts?.map((each) => html`<${Versions} key=${each.key.base64} conflict=${each} readOnly=${readOnly} resolve=${resolver(each.key)} />`)}
    ${pages.buttons(next)}`;
}
