// The frame of the views that show one site's data.
import { Conflicts } from './conflicts.js';
import { Keys } from './keys.js';
import { Leases } from './leases.js';
import { address, bound, grouped, Notice } from './parts.js';
import { html } from './preact.js';
import { SiteChoice } from './site-choice.js';
import { Space } from './space.js';
import { Watch } from './watch.js';

/** A healthy member renews its staleness bound about once a second. */
const USUAL_STALENESS_MILLIS = 5000;

/** @type {Record<string, {title: string, component: (props: {view: View}) => unknown}>} */
export const DATA_VIEWS = {
  keys: { title: 'Keys', component: Keys },
  space: { title: 'Space', component: Space },
  leases: { title: 'Leases and locks', component: Leases },
  watch: { title: 'Watch', component: Watch },
  conflicts: { title: 'Conflicts', component: Conflicts },
};

/** @param {Site} site */
function staleness(site) {
  const leader = site.members.filter((member) => member.state === 'LEADER');
  const bounds = (leader.length > 0 ? leader : site.members).flatMap(({ figures }) => (figures ? [figures.stalenessMillis ?? NaN] : []));
  const worst = Math.max(...bounds);
  if (bounds.length === 0 || (site.hasLeader && !(worst > USUAL_STALENESS_MILLIS))) return '';
  const age = Number.isNaN(worst) ? 'is of unknown age' : `may be up to ${bound(worst)} old`;
  return `${site.hasLeader ? '' : 'There is no leader, so changes fail. '}You see one member's copy, which ${age}.`;
}

/**
 * Warns if the view has changed to another cluster by itself.
 * @param {View} view
 */
function replacement({ moments, params, site }) {
  const wasHere = (/** @type {Site} */ old) => old.role && old.id !== site.id && old.members[0].address === site.members[0].address;
  if (moments.some((moment) => moment.picture.sites.some(wasHere))) {
    return 'In the last ten minutes, another cluster has taken over these addresses. It was restored or created again, and may have other keys.';
  }
  return (params.get('site') ?? site.id) === site.id ? '' : `The site that you chose is not known now. You see site ${site.name}.`;
}

/** @param {{name: string, view: View}} props */
export const Data = ({ name, view }) => html`
  <header class="heading">
    <h1>Data</h1>
    <nav class="segments tabs" aria-label="Data">
      ${Object.entries(DATA_VIEWS).map(([each, { title }]) => html`
        <a href=${address(each, { site: view.site.id })} aria-current=${each === name && 'page'}>
          ${title}${each === 'conflicts' && view.site.conflicts > 0 && html`<span class="count">${grouped(view.site.conflicts)}</span>`}
        </a>`)}
    </nav>
    <${SiteChoice} name=${name} view=${view} />
  </header>
  <${Notice} tone="warn" text=${replacement(view)} />
  <${Notice} tone="warn" text=${staleness(view.site)} />
  <${DATA_VIEWS[name].component} key=${view.site.id} view=${view} />`;
