// The view of leases with their countdown, and of who holds which lock.
import { useResult } from './api.js';
import { KeyLink } from './keys.js';
import { Badge, Card, counted, grouped, Pending, Table, usePages } from './parts.js';
import { html } from './preact.js';

/** @param {HeldLock} lock */
const lockRow = ({ name, holders, waiting }) => [
  html`<code>${name.text}</code>`,
  holders.map(({ lease, kind, value, sinceRevision }) => html`
    <div class="row">
      ${kind ? html`<${Badge}>${kind}<//>` : value.text && html`<b>${value.text}</b>`}
      <span>lease <code>${lease}</code></span>
      <span class="muted">queued at revision ${grouped(sinceRevision)}</span>
    </div>`),
  grouped(waiting),
];

/** @type {(lease: Lease, site: Site, ageSeconds: number) => unknown[]} */
function leaseRow({ id, remainingSeconds, grantedSeconds, keyCount, keys }, site, ageSeconds) {
  const left = Math.max(0, Math.round(remainingSeconds - ageSeconds));
  return [
    html`<code>${id}</code>`,
    html`<span class="row"><progress aria-hidden="true" max=${grantedSeconds} value=${left} />${grouped(left)} s of ${grouped(grantedSeconds)} s</span>`,
    html`
      ${keys.map((key) => html`<div><${KeyLink} site=${site} name=${key} /></div>`)}
      ${keyCount > keys.length ? `and ${grouped(keyCount - keys.length)} more` : keyCount === 0 && 'none'}`,
  ];
}

/** @param {{view: View}} props */
export function Leases({ view: { site } }) {
  const pages = usePages(0);
  const loading = useResult('leases', { site: site.id, from: pages.from }, 3000);
  if (!loading.result || loading.error) return html`<${Pending} of=${{ error: loading.error }} />`;
  const { total, next, leases, locks } = loading.result;
  const ageSeconds = (performance.now() - loading.at) / 1000;
  const scope = next !== undefined || pages.from > 0 ? ' Only the locks of the leases on this page are listed.' : '';
  return html`
    <${Card} title="Locks and elections" hint="A holder keeps its lock until it releases it, or its lease ends.${scope}">
      <${Table} columns=${['Name', 'Held by', 'Waiting']} rows=${locks.map(lockRow)} empty="None of these leases holds a lock." />
    <//>
    <${Card} title=${counted(total, 'lease')} hint="A lease ends unless its owner renews it, and its keys are then deleted.">
      <${Table} columns=${['Lease', 'Time left', 'Keys']} rows=${leases.map((lease) => leaseRow(lease, site, ageSeconds))}
          empty="There are no leases here." />
      ${pages.buttons(next)}
    <//>`;
}
