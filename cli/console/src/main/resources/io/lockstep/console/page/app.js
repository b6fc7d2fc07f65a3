// The frame of the page: it polls the console, and shows the view that the address names.
import { call, takeToken, useRepeated } from './api.js';
import { Cluster } from './cluster.js';
import { Data, DATA_VIEWS } from './data.js';
import { Dial } from './dial.js';
import { Help } from './help.js';
import { address, Badge, counted, Notice } from './parts.js';
import { html, render, useEffect, useRef, useState } from './preact.js';
import { Tour } from './tour.js';

const HISTORY_SECONDS = 600;
const SECTIONS = [
  { name: 'Tour', views: ['tour'], component: Tour },
  { name: 'Cluster', views: ['cluster'], component: Cluster },
  { name: 'Data', views: Object.keys(DATA_VIEWS), component: Data },
  { name: 'Consistency', views: ['dial'], component: Dial },
  { name: 'Help', views: ['help'], component: Help },
];

function useRoute() {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = () => (takeToken() ? location.reload() : setHash(location.hash));
    addEventListener('hashchange', follow);
    follow();
  }, []);
  const [name, query] = hash.slice(2).split('?');
  return { name, params: new URLSearchParams(query) };
}

function useUpdates() {
  const [update, setUpdate] = useState(/** @type {Update | null} */ (null));
  const newest = useRef(0);
  const error = useRepeated('', 300, async () => {
    const fresh = await call('update', { after: newest.current });
    const last = fresh.moments.at(-1);
    if (!last) return;
    newest.current = last.number;
    const isRecent = (/** @type {Moment} */ moment) => moment.time > last.time - HISTORY_SECONDS && moment.time <= last.time;
    setUpdate((old) => ({ ...fresh, moments: [...(old?.moments ?? []), ...fresh.moments].filter(isRecent) }));
  });
  return { update, error };
}

/** @param {{picture: Picture}} props */
function Health({ picture: { problems, sites } }) {
  if (problems.length > 0) {
    const tone = problems.some((problem) => problem.critical) ? 'bad' : 'warn';
    return html`<a href=${address('cluster')}><${Badge} tone=${tone}>${counted(problems.length, 'problem')}<//></a>`;
  }
  const isKnown = sites.every((site) => site.hasLeader && site.members.every((member) => member.figures));
  return isKnown ? html`<${Badge} tone="good">Healthy<//>` : html`<${Badge}>Connecting…<//>`;
}

function App() {
  const { name, params } = useRoute();
  const { update, error } = useUpdates();
  const sections = update ? SECTIONS.slice(update.tour ? 0 : 1) : [];
  const section = sections.find((each) => each.views.includes(name)) ?? sections[0];
  const picture = update?.moments.at(-1)?.picture;
  const site = picture?.sites.find((each) => each.id === params.get('site')) ?? picture?.sites[0];
  useEffect(() => {
    document.title = section ? `${section.name} · Lockstep` : 'Lockstep';
    scrollTo(0, 0);
  }, [section]);
  return html`
    <header class="top">
      <span class="brand"><img src="logo.svg" alt="" width="26" height="26" />Lockstep</span>
      <nav aria-label="Views">
        ${sections.map((each) => html`<a href=${address(each.views[0])} aria-current=${each === section && 'page'}>${each.name}</a>`)}
      </nav>
      <span class="row health" role="status">
        ${update?.readOnly && html`<${Badge}>Read-only<//>`}
        ${error ? html`<${Badge} tone="bad">Disconnected<//>` : picture && html`<${Health} picture=${picture} />`}
      </span>
    </header>
    <main class=${error ? 'outdated' : ''}>
      <${Notice} text=${error} />
      ${site && html`<${section.component} name=${name} view=${{ ...update, picture, site, params }} />`}
    </main>`;
}

/**
 * A link or a button often disappears once it is used. Its focus then goes to the nearest element around it that is left, so that the
 * tab key continues from there.
 * @param {HTMLElement} app
 */
function keepFocus(app) {
  let path = /** @type {HTMLElement[]} */ ([]);
  app.addEventListener('focusin', (event) => (path = /** @type {HTMLElement[]} */ (event.composedPath())));
  new MutationObserver(() => {
    const around = path.find((element) => element.isConnected);
    if (!around || around === path[0] || document.activeElement !== document.body) return;
    around.tabIndex = -1;
    around.focus({ preventScroll: true });
  }).observe(app, { childList: true, subtree: true });
}

const app = /** @type {HTMLElement} */ (document.getElementById('app'));
keepFocus(app);
render(html`<${App} />`, app);
