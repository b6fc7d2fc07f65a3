// Responses to reads and writes, each with its latency, its staleness bound, and the commands that do the same.
import { Badge, bound, figure, grouped } from './parts.js';
import { html } from './preact.js';

/** @param {{response: CallResult, harm?: Harm}} props */
function Proof({ response: { action, result, failure }, harm }) {
  if (harm) return html`<${Badge} tone=${harm.lost ? 'bad' : 'warn'}>${harm.text}<//>`;
  if (!result) return html`<${Badge} tone="bad">${failure?.unknown ? 'May have happened' : 'Refused'}<//>`;
  if (action === 'write') return html`<${Badge} tone="good">Stored by a majority<//>`;
  if (result.stalenessMillis === 0 || action === 'linearizable read') return html`<${Badge} tone="good">Newest at this site<//>`;
  return html`<${Badge} tone="warn">${result.stalenessMillis ? `At most ${bound(result.stalenessMillis)} old` : 'Age unknown'}<//>`;
}

/** @param {{recipe: CallResult['recipe']}} props */
const Recipe = ({ recipe }) => html`
  <dl class="recipe">
    <dt>Shell</dt><dd><code>${recipe.command}</code></dd>
    <dt>Java</dt><dd><code>${recipe.java}</code></dd>
  </dl>`;

/** @param {{response: CallResult}} props */
function Outcome({ response: { key, result, failure } }) {
  if (!result) return html`<span class="outcome muted">${failure?.reason.replace(/^(etcdserver|lockstep): /, '')}</span>`;
  return html`<span class="outcome"><code>${key}</code> ${result.value ? html`= <samp>${result.value.text}</samp>` : 'does not exist'}</span>`;
}

/** @param {{responses: CallResult[], harms?: Harm[], brief?: boolean}} props */
export const Timeline = ({ responses, harms, brief }) => html`
  <ol class="timeline" aria-label="Responses" aria-live="polite">
    ${responses.map((response, i) => html`
      <li key="${response.timeMillis} ${response.latencyMillis}">
        <div class="response">
          <span class="call"><b>${response.action}</b> at ${response.member}</span>
          <span class="muted">
            ${!brief && `${new Date(response.timeMillis).toLocaleTimeString('sv')} · `}
            ${!brief && response.result && `revision ${grouped(response.result.revision)} · `}
            took ${figure(response.latencyMillis, 'ms')}
          </span>
          <${Outcome} response=${response} />
          <${Proof} response=${response} harm=${harms?.find((harm) => harm.response === i)} />
        </div>
        ${!brief && html`<${Recipe} recipe=${response.recipe} />`}
      </li>`)}
  </ol>
  ${brief && html`<details><summary>The same in a shell and in Java</summary>${responses.map(({ recipe }) => html`<${Recipe} recipe=${recipe} />`)}</details>`}`;
