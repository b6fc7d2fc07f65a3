// The view Cluster: the picture, what is wrong, and the members' figures.
import { address, Badge, bound, Card, figure, grouped, Table } from './parts.js';
import { Sites, STATES } from './picture.js';
import { html } from './preact.js';
import { SiteChoice } from './site-choice.js';
import { LinkTrend, MemberTrend, RevisionTrend } from './trends.js';

const COLUMNS = ['Member', 'State', 'Address', 'Staleness', 'Lag', 'Calls', 'Latency', 'Space', 'Term', 'Version'];

/** @param {{picture: Picture}} props */
const Problems = ({ picture }) =>
  picture.problems.length > 0 && html`
    <ul class="problems" aria-label="Problems">
      ${picture.problems.map(({ site, critical, text, advice }) => html`
        <li class="notice ${critical ? 'bad' : 'warn'}">
          <span>${picture.sites.length > 1 && html`<b>Site ${picture.sites.find((each) => each.id === site)?.name}: </b>`}${text}</span>
          <a href=${advice === 'conflicts' ? address(advice, { site }) : address('help', { site, advice })}>What to do</a>
        </li>`)}
    </ul>`;

/** @param {Member} member */
function row({ name, state, address: endpoint, figures }) {
  const who = [html`<b>${name}</b>`, html`<${Badge} tone=${STATES[state].tone}>${STATES[state].text}<//>`, html`<code>${endpoint}</code>`];
  if (!figures) return [...who, ...COLUMNS.slice(who.length).map(() => '–')];
  return [
    ...who,
    figures.stalenessMillis === undefined ? 'not proven' : `≤ ${bound(figures.stalenessMillis)}`,
    figures.lag === undefined ? 'unknown' : grouped(figures.lag),
    figure(figures.callsPerSecond, '/s'),
    figure(figures.latencyMillis, 'ms'),
    figure(figures.sizeBytes, 'B') + (figures.quotaBytes > 0 ? ` of ${figure(figures.quotaBytes, 'B')}` : ''),
    figures.term,
    figures.version,
  ];
}

/** @param {{view: View}} props */
export const Cluster = ({ view }) => html`
  <header class="heading">
    <h1>Cluster</h1>
    <p class="muted">A solid line is a working link to the leader; a dashed one is down, or unknown.</p>
  </header>
  <${Sites} view=${view} />
  <${Problems} picture=${view.picture} />
  <div class="members">
    <${Card} title="Members of site ${view.site.name}" hint="Newest known revision: ${grouped(view.site.revision)}"
        tools=${html`<${SiteChoice} name="cluster" view=${view} />`}>
      <${Table} columns=${COLUMNS} rows=${view.site.members.map(row)} />
    <//>
  </div>
  <header class="heading"><h2>The last minutes</h2></header>
  <div class="charts">
    ${['staleness', 'lag', 'space', 'calls', 'latency'].map((kind) => html`<${MemberTrend} view=${view} kind=${kind} />`)}
    <${RevisionTrend} view=${view} />
  </div>
  ${view.picture.links.length > 0 && html`<${LinkTrend} view=${view} />`}`;
