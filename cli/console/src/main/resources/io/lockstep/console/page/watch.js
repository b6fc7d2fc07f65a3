// The view Watch: the changes below a prefix, as they happen. After a visit to another view, it continues where it stopped.
import { call, useRepeated } from './api.js';
import { KeyLink } from './keys.js';
import { Badge, Card, counted, grouped, Notice, PrefixForm, Table, toText, useKept } from './parts.js';
import { html, useRef } from './preact.js';

const MAX_ROWS = 200;

/** @type {(prefix: string) => {prefix: string, next: string, events: Change[], count: number, gap: boolean}} */
const newWatch = (prefix) => ({ prefix, next: '0', events: [], count: 0, gap: false });

/** @param {{view: View}} props */
export function Watch({ view: { site } }) {
  const [seen, setSeen] = useKept(`watch ${site.id}`, newWatch(''));
  const [paused, setPaused] = useKept(`watch paused ${site.id}`, false);
  const { prefix } = seen;
  const newest = useRef(seen);
  newest.current = seen;
  const error = useRepeated(`${paused} ${prefix}`, paused ? Infinity : 0, async (isCurrent) => {
    const old = newest.current;
    if (paused || old.prefix !== prefix) return;
    const { events, count, next, gap } = await call('watch', { site: site.id, prefix, from: old.next });
    if (!isCurrent() || newest.current !== old) return;
    newest.current = { prefix, next, events: [...events.reverse(), ...old.events].slice(0, MAX_ROWS), count: old.count + count, gap: old.gap || gap };
    setSeen(newest.current);
  });
  const rows = seen.events.map(({ revision, key, value }) => [
    grouped(revision),
    html`<${Badge}>${value ? 'put' : 'delete'}<//>`,
    html`<${KeyLink} site=${site} name=${key} />`,
    html`<code>${value?.text}</code>`,
  ]);
  const state = paused ? 'Paused' : error || seen.next === '0' ? 'Connecting' : `Watching ${toText(atob(prefix)) || 'all keys'}`;
  return html`
    <${Card}>
      <${PrefixForm} prefix=${prefix} button="Watch prefix" choose=${(/** @type {string} */ wanted) => wanted !== prefix && setSeen(newWatch(wanted))}>
        <button type="button" onClick=${() => setPaused(!paused)}>${paused ? 'Continue' : 'Pause'}</button>
      <//>
      <${Notice} text=${error} />
      <${Notice} tone="warn" text=${seen.gap && 'Some changes are missing here: they were compacted, or the cluster was restored, wiped or detached.'} />
      <p class="muted">${state}: ${counted(seen.count, 'change')}${seen.count > rows.length && `, of which the newest ${rows.length} are shown`}</p>
      <${Table} columns=${['Revision', 'Change', 'Key', 'Value']} rows=${rows} empty="Changes appear here as they happen." />
    <//>`;
}
