// The view Help: what to do about a problem, what the words mean, and what to choose.
import { adviceFor } from './advice.js';
import { Card, Notice, Table } from './parts.js';
import { html } from './preact.js';

const TERMS = {
  Replication: 'Each machine answers from its own copy, and changes reach it a little later. It is fast and always available, but may be out of date.',
  Synchronisation: 'The machines agree before they answer. It is never out of date, but takes longer, and fails if too few can be reached.',
  'Member and site': 'A member is one server with a copy of all keys. A site is a cluster of members, usually in one region.',
  'Leader and majority': 'The leader puts the writes in order. A write counts once a majority, which is more than half of the voters, has stored it.',
  'Follower and learner': 'Both copy the writes of the leader. A follower is a voter, and a learner is not.',
  'Proven staleness': 'An upper bound: the member has every write that is older than this. An idle member renews its proof once a second.',
  'Revision and term': 'The revision grows with each write of a site, and the term with each election.',
  'Standby and shared prefix': 'A standby is a site that only copies another. The keys below a shared prefix can be written at several sites.',
};

const CHOICES = [
  ['Locks, permissions, balances', 'A linearizable read', 'The newest value at the site, always', 'A round trip more; refused without a majority'],
  ['Selling stock, unique names', 'A transaction', 'No decision on an old value', 'Needs a majority; may have to retry'],
  ['Prices, flags, settings', 'A bounded read', 'Fast, and never older than you allow', 'Refused once a cut lasts longer than that'],
  ["Showing users their own changes", 'A read at a revision', 'Fast, and includes that write', 'Waits until the member has the write'],
  ['Catalogues, dashboards', 'A stale read', 'Fast, and answered by any running member', 'May be old; the response says how old at most'],
  ['Surviving the loss of a region', 'A standby site', 'A read-only copy that can take over', 'The last writes can be lost'],
  ['Carts and documents in several regions', 'A shared prefix, like carts/', 'Every site writes, even while cut off', 'Conflicts to resolve; no locks'],
];

/**
 * The problems that an injected fault explains.
 * @type {Partial<Record<Action, string[]>>}
 */
const SYMPTOMS = { CUT: ['partition', 'majority'], SLOW: ['partition', 'majority', 'latency', 'slow'], PAUSE: ['member', 'majority', 'site', 'standby'] };

export const Choices = () => html`
  <${Card} title="What to choose for what">
    <${Table} columns=${['For', 'Choose', 'You get', 'You pay']} rows=${CHOICES.map(([use, choice, ...rest]) => [use, html`<b>${choice}</b>`, ...rest])} />
  <//>`;

/** @param {{names: (keyof typeof TERMS)[]}} props */
export const Terms = ({ names }) => html`<dl class="terms">${names.map((name) => html`<div><dt>${name}</dt><dd>${TERMS[name]}</dd></div>`)}</dl>`;

/** @param {{advice: import('./advice.js').Advice, hint: unknown}} props */
const Advice = ({ advice: { title, steps, manual }, hint }) => html`
  <${Card} title=${title} hint=${hint}>
    <ol class="advice">${steps.map(({ text, command }) => html`<li>${text}${command && html`<pre class="value">${command}</pre>`}</li>`)}</ol>
    <p class="muted">The whole procedure is in the manual: <code>${manual}</code></p>
  <//>`;

/** @param {{view: View}} props */
export function Help({ view }) {
  const name = view.params.get('advice') ?? '';
  const isInjected = view.site.members.some(({ id }) => SYMPTOMS[view.buttons[id]?.active ?? 'HEAL']?.includes(name));
  const advice = adviceFor(view.site, view.picture.sites);
  const hint = view.tour && !isInjected && 'In the tour, the button Heal ends any fault. For a real cluster:';
  return html`
    <header class="heading"><h1>Help</h1></header>
    ${Object.hasOwn(advice, name) && (view.params.get('site') === view.site.id
      ? html`<${Advice} advice=${advice[isInjected ? 'injected' : name]} hint=${hint} />`
      : html`<${Notice} tone="warn" text="The site of this problem was removed or replaced. The Cluster view shows what is wrong now." />`)}
    <${Card} title="The words"><${Terms} names=${Object.keys(TERMS)} /><//>
    <${Choices} />`;
}
