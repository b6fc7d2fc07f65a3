// The view Tour: one step's text and results, next to the live picture.
import { call, useAction } from './api.js';
import { Conflicts } from './conflicts.js';
import { Choices, Terms } from './help.js';
import { address, Badge, Notice, useKept } from './parts.js';
import { Sites } from './picture.js';
import { html, useEffect, useRef } from './preact.js';
import { STEPS } from './steps.js';
import { Timeline } from './timeline.js';
import { LinkTrend, MemberTrend, RevisionTrend } from './trends.js';

const CHART_SECONDS = 60;

/** The step to return to after a visit to another view. */
let lastIndex = 0;

/** @param {number} index */
const stepAt = (index) => address('tour', { step: String(index + 1) });

/** @param {{index: number}} props */
const Progress = ({ index }) => html`
  <nav class="progress" aria-label="Steps">
    ${STEPS.map(({ title }, i) => html`
      <a href=${stepAt(i)} class=${i <= index ? 'reached' : ''} title=${title} aria-label=${title} aria-current=${i === index && 'step'}></a>`)}
  </nav>`;

const SALES = {
  SOLD: { tone: 'good', text: 'bought one' },
  OVERSOLD: { tone: 'bad', text: 'paid, gets none' },
  NONE_LEFT: { tone: '', text: 'none left' },
};

/** @param {Results['step']} outcome */
const isHarmful = ({ sales, harms }) => sales.includes('OVERSOLD') || harms.some((harm) => harm.lost);

/** @param {{sales: Results['step']['sales']}} props */
const Sales = ({ sales }) =>
  sales.length > 0 && html`
    <p class="sales">${sales.map((sale, i) => html`<${Badge} tone=${SALES[sale].tone}>Customer ${i + 1}: ${SALES[sale].text}<//>`)}</p>`;

/** @param {{index: number, outcome?: Results['step'], setOutcome: (outcome?: Results['step']) => void}} props */
function Step({ index, outcome, setOutcome }) {
  const { title, texts, run, button, lesson } = STEPS[index];
  const action = useAction();
  const heading = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => heading.current?.focus(), []);
  const start = async () => {
    setOutcome(undefined);
    setOutcome(await call('step', { step: run }));
  };
  const isLast = index === STEPS.length - 1;
  return html`
    <section class="card step">
      <${Progress} index=${index} />
      <p class="muted">Step ${index + 1} of ${STEPS.length}</p>
      <h1 tabindex="-1" ref=${heading}>${title}</h1>
      ${texts.map((text) => html`<p>${text}</p>`)}
      ${index === 0 && html`
        <${Terms} names=${['Replication', 'Synchronisation']} />
        <p>In the next three minutes you will break things, and see what each way gives and what it costs.</p>`}
      ${run && html`
        <button class=${outcome ? '' : 'primary'} aria-disabled=${action.busy} onClick=${() => action.run(start)}>
          ${action.busy ? 'Running: watch the picture…' : outcome ? 'Run it again' : button}
        </button>`}
      <${Notice} text=${action.error} />
      ${outcome && html`
        <${Sales} sales=${outcome.sales} />
        <${Timeline} responses=${outcome.responses} harms=${outcome.harms} brief />
        <div class="lesson ${isHarmful(outcome) ? 'bad' : ''}" role="status"><p><b>${outcome.conclusion}</b></p><p>${lesson}</p></div>`}
      <p class="row onward">
        <a class="button ${outcome || !run ? 'primary' : ''}" href=${isLast ? address('dial') : stepAt(index + 1)}>
          ${isLast ? 'Try the consistency levels' : index === 0 ? 'Start the tour' : 'Next'}
        </a>
        ${index > 0 && html`<a href=${stepAt(index - 1)}>Back</a>`}
      </p>
    </section>`;
}

/** @param {{index: number, view: View}} props */
function Scene({ index, view }) {
  const [outcome, setOutcome] = useKept(`outcome ${index}`, /** @type {Results['step'] | undefined} */ (undefined));
  const { run } = STEPS[index];
  const now = view.moments[view.moments.length - 1].time;
  const recent = { ...view, moments: view.moments.filter((moment) => moment.time > now - CHART_SECONDS) };
  return html`
    <div class="split scene">
      <${Step} index=${index} outcome=${outcome} setOutcome=${setOutcome} />
      <div class="stack">
        ${index === STEPS.length - 1 && html`<${Choices} />`}
        ${run === 'CONFLICT' && outcome && html`<${Conflicts} view=${view} />`}
        <${Sites} view=${view} />
        <div class="charts">
          <${run === 'CONFLICT' || run === 'LOST_SITE' ? LinkTrend : MemberTrend} view=${recent} kind="staleness" />
          <${RevisionTrend} view=${recent} />
        </div>
      </div>
    </div>`;
}

/** @param {{view: View}} props */
export function Tour({ view }) {
  const asked = Number(view.params.get('step')) - 1;
  lastIndex = asked in STEPS ? asked : location.hash ? lastIndex : 0;
  return html`<${Scene} key="step ${lastIndex}" index=${lastIndex} view=${view} />`;
}
