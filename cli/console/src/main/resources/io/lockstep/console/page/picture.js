// The picture of the sites, their members and their links, with the buttons that cause faults.
import { call, useAction } from './api.js';
import { Badge, bound, counted, Notice, useKept } from './parts.js';
import { html, useEffect } from './preact.js';

/** More members than this don't fit into a ring, and are shown in rows. */
const MAX_RING = 9;

/** @type {Record<State, {text: string, tone: string, sign: string}>} */
export const STATES = {
  LEADER: { text: 'Leader', tone: 'lead', sign: '★' },
  FOLLOWER: { text: 'Follower', tone: 'good', sign: '✓' },
  LEARNER: { text: 'Learner', tone: 'good', sign: '✓' },
  NO_LEADER: { text: 'Sees no leader', tone: 'warn', sign: '!' },
  REFUSES: { text: 'No access', tone: 'warn', sign: '?' },
  SILENT: { text: 'No response', tone: 'bad', sign: '✕' },
  PENDING: { text: 'Connecting', tone: '', sign: '…' },
};

/** @type {Record<Action, {button: string, state: string}>} */
const ACTIONS = {
  KILL: { button: 'Kill', state: 'killed' },
  PAUSE: { button: 'Pause', state: 'paused' },
  SLOW: { button: 'Slow down', state: 'slowed' },
  CUT: { button: 'Cut off', state: 'cut off' },
  HEAL: { button: 'Heal', state: '' },
};

/**
 * Returns a member's place in the ring, in percent.
 * @param {number} index
 * @param {number} count
 */
function place(index, count) {
  if (count <= 2) return { x: (100 * (index + 0.5)) / count, y: 50 };
  const angle = (2 * Math.PI * index) / count;
  const depth = 1 - Math.cos((2 * Math.PI * Math.floor(count / 2)) / count);
  return { x: 50 + 38 * Math.sin(angle), y: (100 * (1 - Math.cos(angle))) / depth };
}

/** @param {{members: Member[], buttons: View['buttons']}} props */
function Wires({ members, buttons }) {
  const isHub = (/** @type {Member} */ { id, state }) => state === 'LEADER' || buttons[id]?.active === 'CUT';
  const isLinked = (/** @type {Member} */ { id, state }) =>
    ['LEADER', 'FOLLOWER', 'LEARNER'].includes(state) && (buttons[id]?.active ?? 'SLOW') === 'SLOW';
  return html`
    <svg aria-hidden="true">
      ${members.flatMap((one, i) => members.slice(0, i).map((other, j) => {
        const [from, to] = [place(i, members.length), place(j, members.length)];
        const state = isLinked(one) && isLinked(other) ? 'up' : 'down';
        return (isHub(one) || isHub(other)) && html`<line class=${state} x1="${from.x}%" y1="${from.y}%" x2="${to.x}%" y2="${to.y}%" />`;
      }))}
    </svg>`;
}

/** @param {{member: Member, at: {x: number, y: number}, buttons?: Buttons, chosen: boolean, choose: () => void}} props */
function MemberNode({ member, at, buttons, chosen, choose }) {
  const state = STATES[member.state];
  const control = buttons?.offered.length ? { 'aria-pressed': chosen, onClick: choose } : null;
  return html`
    <${control ? 'button' : 'div'} class="node ${state.tone} ${at.y < 25 ? 'above' : ''}" data-state=${member.state}
        style=${{ left: `${at.x}%`, top: `${at.y}%` }} title="${member.name} at ${member.address}" ...${control}>
      <span class="disc" aria-hidden="true">${state.sign}</span>
      <span class="caption"><b>${member.name}</b><span>${state.text}</span></span>
      ${buttons?.active && html`<span class="fault">${ACTIONS[buttons.active].state}</span>`}
    <//>`;
}

/** @param {{site: Site, member?: Member, view: View, choose: (id: string) => void}} props */
function FaultButtons({ site, member, view, choose }) {
  const action = useAction();
  const { id } = member ?? site;
  const { offered = [], active = undefined } = view.buttons[id] ?? {};
  // An error such as "does not run" is outdated once the member runs, even if it was started in a terminal.
  useEffect(() => void (active === 'KILL' || action.clearError()), [id, active]);
  const press = (/** @type {Action} */ each) => {
    choose(id);
    action.run(() => call('fault', { action: each, id }));
  };
  const hint = member ? html`or select another, or the <button onClick=${() => choose(site.id)}>whole site</button>` : 'or select a member';
  return html`
    <div class="row faults" role="group" aria-label="Faults of site ${site.name}">
      <span class="subject">
        ${offered.length > 0 && html`<b>${member ? member.name : 'Whole site'} </b>`}
        <span class="muted">${action.busy ? 'working…' : hint}</span>
      </span>
      ${offered.map((each) => html`
        <button aria-pressed=${each === active} aria-disabled=${action.busy} onClick=${() => press(each)}>
          ${ACTIONS[each].button}
        </button>`)}
    </div>
    <${Notice} text=${action.error} />`;
}

/** @param {{site: Site, picture: Picture}} props */
function Role({ site, picture }) {
  if (!site.hasLeader) {
    const state = ['NO_LEADER', 'REFUSES', 'PENDING'].find((each) => site.members.some((member) => member.state === each));
    const { text, tone } = STATES[/** @type {State} */ (state ?? 'SILENT')];
    return html`<${Badge} tone=${tone && 'bad'}>${text}<//>`;
  }
  if (site.role === 'SUPERSEDED') return html`<${Badge} tone="bad">Superseded<//>`;
  if (picture.problems.some((each) => each.site === site.id && each.critical)) return html`<${Badge} tone="bad">Needs attention<//>`;
  const isLate = picture.problems.some((each) => each.site === site.id && each.advice === 'link')
    || site.members.some(({ figures }) => figures && figures.lag === undefined);
  if (site.role === 'FOLLOWS' && isLate) return html`<${Badge} tone="warn">Standby, may lack writes<//>`;
  return html`<${Badge} tone="good">${site.role === 'FOLLOWS' ? 'Standby' : 'Accepts writes'}<//>`;
}

/** @param {{site: Site, view: View}} props */
function SiteCard({ site, view }) {
  const [chosen, setChosen] = useKept(`target ${site.id}`, '');
  const { members } = site;
  // A fault hits the whole site only if the user has asked for that.
  const targets = members.filter(({ id }) => view.buttons[id]?.offered.length);
  const fallback = targets.findLast(({ id }) => view.buttons[id]?.active) ?? targets.at(-1);
  const target = chosen === site.id ? undefined : (targets.find(({ id }) => id === chosen) ?? fallback);
  const shape = members.length > MAX_RING ? 'rows' : members.length > 4 ? 'large' : members.length > 2 ? '' : 'flat';
  return html`
    <section class="card site" aria-label="Site ${site.name}">
      <header>
        <h2>Site ${site.name} <span class="muted">${counted(members.length, 'member')}</span></h2>
        <${Role} site=${site} picture=${view.picture} />
      </header>
      <div class="ring ${shape}">
        ${shape !== 'rows' && html`<${Wires} members=${members} buttons=${view.buttons} />`}
        ${members.map((member, i) => html`
          <${MemberNode} key=${member.id} member=${member} at=${place(i, members.length)} buttons=${view.buttons[member.id]}
              chosen=${member === target} choose=${() => setChosen(member.id)} />`)}
      </div>
      ${targets.length > 0 &&
        html`<${FaultButtons} site=${site} member=${target} view=${view} choose=${setChosen} />`}
    </section>`;
}

/** @param {{links: Link[]}} props */
const Links = ({ links }) => html`
  <ul class="links" aria-label="Links between sites">
    ${links.map((link) => html`
      <li class=${link.trouble ? 'down' : 'up'} title=${link.trouble}>
        <span><b>${link.from} → ${link.to} </b><code>${link.prefix ?? 'all keys'}</code></span>
        <span>${link.trouble ? '✕ link down' : link.behindMillis === undefined ? 'catching up' : `≤ ${bound(link.behindMillis)} behind`}</span>
      </li>`)}
  </ul>`;

/** @param {{view: View}} props */
export function Sites({ view }) {
  const { sites, links } = view.picture;
  return html`
    <div class="sites ${sites.length === 2 && links.length > 0 ? 'pair' : ''}">
      ${sites.map((site) => html`<${SiteCard} key=${site.id} site=${site} view=${view} />`)}
      ${links.length > 0 && html`<${Links} key="links" links=${links} />`}
    </div>`;
}
