// The view Space: which prefixes have the most bytes.
import { useResult } from './api.js';
import { KeyLink, bytesOf } from './keys.js';
import { address, Card, figure, grouped, Notice, PrefixForm, Table } from './parts.js';
import { html } from './preact.js';

/** @type {(row: SpaceRow, site: Site) => unknown} */
function name({ name: bytes, folder, others }, site) {
  if (others > 0) return html`<span class="muted">${grouped(others)} more</span>`;
  if (!folder) return html`<${KeyLink} site=${site} name=${bytes} />`;
  return html`<a class="key" href=${address('space', { site: site.id, prefix: bytes.base64 })}>${bytes.text || 'All keys'}</a>`;
}

/** @param {{site: Site, prefix: string}} props */
function Tree({ site, prefix }) {
  const { result, error, reload } = useResult('space', { site: site.id, prefix });
  const count = (/** @type {string} */ wanted) => (wanted === prefix ? reload() : location.assign(address('space', { site: site.id, prefix: wanted })));
  const rows = result?.map((row) => [
    html`<div class="clipped" style=${{ paddingLeft: `${20 * row.depth}px` }}>${name(row, site)}</div>`,
    html`<span class="row"><progress aria-hidden="true" max=${result[0].bytes || 1} value=${row.bytes} />${figure(row.bytes, 'B')}</span>`,
    grouped(row.keys),
    grouped(row.writes),
  ]);
  return html`
    <${Card} title="Keys and bytes by prefix" hint="The newest values count. Older versions take space too, until a compaction.">
      <${PrefixForm} prefix=${prefix} button="Count" choose=${count} />
      <${Notice} text=${error} />
      ${rows ? html`<${Table} columns=${['Name', 'Bytes', 'Keys', 'Writes']} rows=${rows} />` : !error && html`<p class="empty">Counting…</p>`}
    <//>`;
}

/** @param {{view: View}} props */
export function Space({ view }) {
  const prefix = bytesOf(view, 'prefix');
  return html`<div class="space"><${Tree} key=${prefix} site=${view.site} prefix=${prefix} /></div>`;
}
