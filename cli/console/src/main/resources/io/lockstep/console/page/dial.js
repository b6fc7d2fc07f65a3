// The view Consistency: reads or writes a key at a chosen member and consistency level.
import { call, useAction } from './api.js';
import { SteadyLoad } from './load.js';
import { Card, Notice, submitted, typed, useKept } from './parts.js';
import { Sites, STATES } from './picture.js';
import { html, useEffect, useRef } from './preact.js';
import { Timeline } from './timeline.js';

const MAX_RESPONSES = 50;
const LEVELS = {
  linearizable: 'Never old. Needs a majority.',
  bounded: 'At most as old as you allow.',
  revision: 'Has a write that you know of.',
  stale: 'May be old. Always answered.',
};

/** @param {{sites: Site[], value: string, choose: (address: string) => void}} props */
const MemberChoice = ({ sites, value, choose }) => html`
  <label>
    Member
    <select value=${value} onChange=${typed(choose)}>
      ${sites.flatMap((site) => site.members.filter((member) => member.address).map(({ address, name, state }) => html`
        <option value=${address}>${`${sites.length > 1 ? `${site.name}/` : ''}${name} (${STATES[state].text.toLowerCase()})`}</option>`))}
    </select>
  </label>`;

/** @param {{value: string, choose: (level: string) => void}} props */
const LevelChoice = ({ value, choose }) => html`
  <fieldset class="levels">
    <legend>Consistency, from synchronisation to replication</legend>
    ${Object.entries(LEVELS).map(([level, meaning]) => html`
      <label>
        <input type="radio" name="level" checked=${level === value} onChange=${() => choose(level)} />
        <b>${level}</b><span>${meaning}</span>
      </label>`)}
  </fieldset>`;

/** @param {{view: View}} props */
export function Dial({ view }) {
  const [form, setForm] = useKept('consistency form', { key: view.tour ? 'clock' : 'greeting', member: '', level: 'linearizable', bound: '2s', revision: '1', value: '' });
  const [responses, setResponses] = useKept('consistency results', /** @type {CallResult[]} */ ([]));
  const action = useAction();
  const [newest] = responses;
  const atArrival = useRef(newest);
  // On a narrow screen, the results are below the form.
  useEffect(() => void (newest !== atArrival.current && document.querySelector('.timeline li')?.scrollIntoView({ block: 'nearest' })), [newest]);
  const set = (/** @type {keyof typeof form} */ field) => (/** @type {string} */ text) => setForm((old) => ({ ...old, [field]: text }));
  const target = { key: form.key, member: form.member || (view.site.members.find((member) => member.address)?.address ?? '') };
  /** @type {Record<string, string>} */
  const options = { linearizable: 'linearizable', bounded: `bounded:${form.bound}`, revision: `revision:${form.revision}`, stale: 'stale' };
  const send = (/** @type {'read' | 'write'} */ name) =>
    action.run(async () => {
      const response = await call(name, { ...target, consistency: options[form.level], value: form.value });
      setResponses((old) => [response, ...old].slice(0, MAX_RESPONSES));
      if (name === 'write' && response.result) set('revision')(response.result.revision);
    });
  return html`
    <header class="heading">
      <h1>Consistency levels</h1>
      <p class="muted">Each read chooses between a response that is up to date and one that is always available.</p>
    </header>
    <div class="split dial">
      <${Card}>
        <form class="stack" onSubmit=${submitted(() => send('read'))}>
          <div class="row fields">
            <label>Key<input required value=${form.key} onInput=${typed(set('key'))} /></label>
            <${MemberChoice} sites=${view.picture.sites} value=${target.member} choose=${set('member')} />
          </div>
          <${LevelChoice} value=${form.level} choose=${set('level')} />
          ${form.level === 'bounded' && html`<label>At most this old<input value=${form.bound} onInput=${typed(set('bound'))} /></label>`}
          ${form.level === 'revision' && html`<label>At least this revision<input value=${form.revision} onInput=${typed(set('revision'))} /></label>`}
          <button class="primary" aria-disabled=${action.busy}>${action.busy ? 'Waiting…' : 'Read'}</button>
        </form>
        ${!view.readOnly && html`
          <form class="row fields" onSubmit=${submitted(() => send('write'))}>
            <label>Replace the key's value with<input required value=${form.value} onInput=${typed(set('value'))} /></label>
            <button aria-disabled=${action.busy}>Write</button>
          </form>`}
        <${Notice} text=${action.error} />
      <//>
      <${Card} title="Responses">
        ${responses.length === 0 && html`<p class="empty">Each response appears here, with its latency and how old it may be.</p>`}
        <${Timeline} responses=${responses} />
      <//>
    </div>
    <${SteadyLoad} request=${{ ...target, consistency: Object.values(options).join(',') }} />
    <${Sites} view=${view} />`;
}
