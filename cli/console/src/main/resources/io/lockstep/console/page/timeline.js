// Answers to reads and writes, each with its latency, its staleness bound, and the commands that do the same.
import { Badge, bound, figure, grouped } from './parts.js';
import { html } from './preact.js';

/** @param {{answer: Answer, harm?: Harm}} props */
function Proof({ answer: { action, result, failure }, harm }) {
  if (harm) return html`<${Badge} tone=${harm.lost ? 'bad' : 'warn'}>${harm.text}<//>`;
  if (!result) return html`<${Badge} tone="bad">${failure?.unknown ? 'May have happened' : 'Refused'}<//>`;
  if (action === 'write') return html`<${Badge} tone="good">Stored by a majority<//>`;
  if (result.stalenessMillis === 0 || action === 'linearizable read') return html`<${Badge} tone="good">Newest at this site<//>`;
  return html`<${Badge} tone="warn">${result.stalenessMillis ? `At most ${bound(result.stalenessMillis)} old` : 'Age unknown'}<//>`;
}

/** @param {{recipe: Answer['recipe']}} props */
const Recipe = ({ recipe }) => html`
  <dl class="recipe">
    <dt>Shell</dt><dd><code>${recipe.command}</code></dd>
    <dt>Java</dt><dd><code>${recipe.java}</code></dd>
  </dl>`;

/** @param {{answer: Answer}} props */
function Outcome({ answer: { key, result, failure } }) {
  if (!result) return html`<span class="outcome muted">${failure?.reason.replace(/^(etcdserver|lockstep): /, '')}</span>`;
  return html`<span class="outcome"><code>${key}</code> ${result.value ? html`= <samp>${result.value.text}</samp>` : 'does not exist'}</span>`;
}

/** @param {{answers: Answer[], harms?: Harm[], brief?: boolean}} props */
export const Timeline = ({ answers, harms, brief }) => html`
  <ol class="timeline" aria-label="Answers" aria-live="polite">
    ${answers.map((answer, i) => html`
      <li key="${answer.timeMillis} ${answer.latencyMillis}">
        <div class="answer">
          <span class="call"><b>${answer.action}</b> at ${answer.member}</span>
          <span class="muted">
            ${!brief && `${new Date(answer.timeMillis).toLocaleTimeString('sv')} · `}
            ${!brief && answer.result && `revision ${grouped(answer.result.revision)} · `}
            took ${figure(answer.latencyMillis, 'ms')}
          </span>
          <${Outcome} answer=${answer} />
          <${Proof} answer=${answer} harm=${harms?.find((harm) => harm.answer === i)} />
        </div>
        ${!brief && html`<${Recipe} recipe=${answer.recipe} />`}
      </li>`)}
  </ol>
  ${brief && html`<details><summary>The same in a shell and in Java</summary>${answers.map(({ recipe }) => html`<${Recipe} recipe=${recipe} />`)}</details>`}`;
