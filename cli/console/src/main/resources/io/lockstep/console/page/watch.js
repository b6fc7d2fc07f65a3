// The view Watch: the changes below a prefix, as they happen.
import { call, useRepeated } from './api.js';
import { KeyLink } from './keys.js';
import { Badge, Card, counted, grouped, Notice, submitted, Table, toBase64, typed } from './parts.js';
import { html, useRef, useState } from './preact.js';

const MAX_ROWS = 200;

/** @param {{site: Site, prefix: string, paused: boolean}} props */
function Changes({ site, prefix, paused }) {
  const [seen, setSeen] = useState({ events: /** @type {Change[]} */ ([]), count: 0, gap: false });
  const next = useRef('0');
  const error = useRepeated(String(paused), paused ? Infinity : 0, async (isCurrent) => {
    if (paused) return;
    const piece = await call('watch', { site: site.id, prefix: toBase64(prefix), from: next.current });
    if (!isCurrent()) return;
    next.current = piece.next;
    const events = piece.events.reverse();
    setSeen((old) => ({ events: [...events, ...old.events].slice(0, MAX_ROWS), count: old.count + piece.count, gap: old.gap || piece.gap }));
  });
  const rows = seen.events.map(({ revision, key, value }) => [
    grouped(revision),
    html`<${Badge}>${value ? 'put' : 'delete'}<//>`,
    html`<${KeyLink} site=${site} name=${key} />`,
    html`<code>${value?.text}</code>`,
  ]);
  const state = paused ? 'Paused' : error || next.current === '0' ? 'Connecting' : `Watching ${prefix || 'all keys'}`;
  return html`
    <${Notice} text=${error} />
    <${Notice} tone="warn" text=${seen.gap && 'Some changes are missing here: they were compacted, or the cluster was restored, wiped or detached.'} />
    <p class="muted">${state}: ${counted(seen.count, 'change')}${seen.count > rows.length && `, of which the newest ${rows.length} are shown`}</p>
    <${Table} columns=${['Revision', 'Change', 'Key', 'Value']} rows=${rows} empty="Changes appear here as they happen." />`;
}

/** @param {{view: View}} props */
export function Watch({ view }) {
  const [text, setText] = useState('');
  const [prefix, setPrefix] = useState('');
  const [paused, setPaused] = useState(false);
  return html`
    <${Card}>
      <form class="row" onSubmit=${submitted(() => setPrefix(text))}>
        <input aria-label="Prefix" placeholder="A prefix, or nothing for all keys" value=${text} onInput=${typed(setText)} />
        <button class="primary">Watch prefix</button>
        <button type="button" onClick=${() => setPaused(!paused)}>${paused ? 'Continue' : 'Pause'}</button>
      </form>
      <${Changes} key="of ${prefix}" site=${view.site} prefix=${prefix} paused=${paused} />
    <//>`;
}
