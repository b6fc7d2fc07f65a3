// The view of leases with their countdown, and of who holds or waits for which lock. It shows all leases, one, or those below a prefix.
import { useResult } from './api.js';
import { bytesOf, KeyLink } from './keys.js';
import { address, Badge, Card, counted, grouped, Pending, PrefixForm, Table, toText, usePages } from './parts.js';
import { html } from './preact.js';

/** @type {(site: Site, lease: string, text?: string) => unknown} */
const leaseLink = (site, lease, text) => html`<a class=${text ? '' : 'key'} href=${address('leases', { site: site.id, lease })}>${text ?? lease}</a>`;

/** @type {(participants: Participant[], site: Site) => unknown} */
const queue = (participants, site) =>
  participants.map(({ lease, kind, value, sinceRevision }) => html`
    <div class="row">
      ${kind ? html`<${Badge}>${kind}<//>` : value.text && html`<b>${value.text}</b>`}
      <span>lease ${leaseLink(site, lease)}</span>
      <span class="muted">queued at revision ${grouped(sinceRevision)}</span>
    </div>`);

/** @type {(lock: HeldLock, site: Site) => unknown[]} */
function lockRow({ name, holders, waiters, waiting, hasMore }, site) {
  const own = address('leases', { site: site.id, prefix: btoa(`${atob(name.base64)}/`) });
  const rest = waiting > waiters.length ? html`<a href=${own}>and ${grouped(waiting - waiters.length)} more</a>` : waiting === 0 && 'nobody';
  return [
    html`<code>${name.text}</code>`,
    queue(holders, site),
    html`${queue(waiters, site)}${rest}${hasMore && html`<p class="muted">The queue is too long to read, so more may be waiting.</p>`}`,
  ];
}

/** @param {{site: Site, prefix: string, lease: string}} props */
function Listing({ site, prefix, lease }) {
  const pages = usePages(prefix ? '' : '0');
  const loading = useResult('leases', { site: site.id, prefix, lease, from: pages.from }, 3000);
  if (!loading.result || loading.error) return html`<${Pending} of=${{ error: loading.error }} />`;
  const { total, next, leases, locks } = loading.result;
  const rows = leases.map(({ id, remainingSeconds, grantedSeconds, keyCount, keys }) => {
    const left = Math.max(0, Math.round(remainingSeconds - (performance.now() - loading.at) / 1000));
    const more = lease ? html`<span class="muted">${counted(keyCount, 'key')} in all</span>` : leaseLink(site, id, `and ${grouped(keyCount - keys.length)} more`);
    return [
      leaseLink(site, id),
      html`<span class="row"><progress aria-hidden="true" max=${grantedSeconds} value=${left} />${grouped(left)} s of ${grouped(grantedSeconds)} s</span>`,
      html`${keys.map((key) => html`<div><${KeyLink} site=${site} name=${key} /></div>`)}${keyCount > keys.length ? more : keyCount === 0 && 'none'}`,
    ];
  });
  const title = total === undefined ? (lease ? `Lease ${lease}` : `Leases of the keys below ${toText(atob(prefix))}`) : counted(total, 'lease');
  const scope = !lease && pages.buttons(next) ? ' Only the locks of the leases on this page are listed.' : '';
  return html`
    <${Card} title="Locks and elections" hint="A holder keeps its lock until it releases it, or its lease ends.${scope}">
      <${Table} columns=${['Name', 'Held by', 'Waiting']} rows=${locks.map((lock) => lockRow(lock, site))} empty="No lease here holds a lock or waits for one." />
    <//>
    <${Card} title=${title} hint="A lease ends unless its owner renews it, and its keys are then deleted.">
      <${Table} columns=${['Lease', 'Time left', 'Keys']} rows=${rows} empty=${lease ? 'This lease has ended.' : 'There are no leases on this page.'} />
      ${pages.buttons(next)}
    <//>`;
}

/** @param {{view: View}} props */
export function Leases({ view }) {
  const lease = view.params.get('lease') ?? '';
  const prefix = lease ? '' : bytesOf(view, 'prefix');
  const show = (/** @type {string} */ wanted) => location.assign(address('leases', { site: view.site.id, prefix: wanted }));
  return html`
    <${PrefixForm} key="for ${prefix}" prefix=${prefix} button="Show leases" choose=${show} />
    <${Listing} key="of ${prefix} ${lease}" site=${view.site} prefix=${prefix} lease=${lease} />`;
}
