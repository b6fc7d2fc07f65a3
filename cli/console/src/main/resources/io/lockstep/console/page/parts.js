// Small components and formats that several views use.
import { format, timeChart } from './charts.js';
import { html, useEffect, useRef, useState } from './preact.js';

/** A browser takes seconds to lay out a megabyte, so a value is shown in pieces of this many characters. */
const PIECE = 20_000;
const JSON_TOKEN = /("(?:[^"\\\n]|\\.)*":?|-?\d[\d.eE+-]*|true|false|null)/;

/**
 * Returns the address of a view.
 * @param {string} view
 * @param {Record<string, string>} params
 */
export const address = (view, params = {}) => `#/${view}?${new URLSearchParams(params)}`;

/** @param {string} text */
export const toBase64 = (text) => btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));

/** @param {string} bytes one character for each byte */
export const toText = (bytes) => new TextDecoder().decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));

/**
 * Returns a value as a text field can hold it, and the function that turns the edited text into Base64. A text field
 * changes line ends and loses bytes that are not text.
 * @param {Bytes} [value]
 * @returns {{kind: string, text: string, encode: (text: string) => string}}
 */
export function editable(value) {
  if (!value || value.plain) return { kind: 'Text', text: value?.text ?? '', encode: toBase64 };
  const literal = (/** @type {string} */ shown) => shown.replaceAll('\\x5cx', '\\x');
  if (toBase64(literal(value.text)) === value.base64) return { kind: 'Text', text: literal(value.text), encode: toBase64 };
  const text = literal(value.text.replaceAll('\\x0d\n', '\n'));
  const encode = (/** @type {string} */ lines) => toBase64(lines.replaceAll('\n', '\r\n'));
  if (text !== value.text && encode(text) === value.base64) return { kind: 'Text with CRLF', text, encode };
  return { kind: 'Binary', text: value.base64, encode: (base64) => base64.replace(/\s/g, '') };
}

/** @param {number | string} number */
export const grouped = (number) => BigInt(number).toLocaleString('en');

/** @type {(number: number, noun: string) => string} */
export const counted = (number, noun) => `${grouped(number)} ${noun}${number === 1 ? '' : 's'}`;

/** @type {(value: number | undefined, unit: string) => string} */
export const figure = (value, unit) => (value === undefined ? '–' : format(value, unit));

/**
 * Formats a proven bound. It rounds up, because a smaller figure is not proven.
 * @param {number} millis
 */
export const bound = (millis) => (millis < 1000 ? `${millis} ms` : `${(Math.ceil(millis / 100) / 10).toLocaleString('en')} s`);

/**
 * Returns a listener that passes on the text of its field.
 * @type {(receiver: (text: string) => void) => (event: {currentTarget: HTMLInputElement}) => void}
 */
export const typed = (receiver) => (event) => receiver(event.currentTarget.value);

/** @type {(action: () => unknown) => (event: Event) => void} */
export const submitted = (action) => (event) => {
  event.preventDefault();
  action();
};

/** @param {{title?: unknown, hint?: unknown, tools?: unknown, children: unknown}} props */
export const Card = ({ title, hint, tools, children }) => html`
  <section class="card">
    ${title && html`<header><div><h2>${title}</h2>${hint && html`<p class="muted">${hint}</p>`}</div>${tools}</header>`}
    ${children}
  </section>`;

/** @param {{prefix: string, button: string, choose: (prefix: string) => void, children?: unknown}} props the prefixes are in Base64 */
export function PrefixForm({ prefix, button, choose, children }) {
  const [text, setText] = useState(toText(atob(prefix)));
  return html`
    <form class="row" onSubmit=${submitted(() => choose(toBase64(text)))}>
      <input aria-label="Prefix" placeholder="A prefix, or nothing for all keys" value=${text} onInput=${typed(setText)} />
      <button>${button}</button>
      ${children}
    </form>`;
}

/** @param {{tone?: string, children: unknown}} props */
export const Badge = ({ tone = '', children }) => html`<span class="badge ${tone}">${children}</span>`;

/** @param {{text: unknown, tone?: string}} props */
export const Notice = ({ text, tone = 'bad' }) =>
  text ? html`<p class="notice ${tone}" role=${tone === 'bad' ? 'alert' : 'status'}><span>${text}</span></p>` : null;

/**
 * Shows why there is no result yet, or why it is outdated.
 * @param {{of: {result: unknown, error: string}}} props
 */
export const Pending = ({ of }) =>
  of.error
    ? html`<${Notice} text="${of.error}${of.result === undefined ? '' : '. What you see here was read earlier.'}" />`
    : of.result === undefined && html`<p class="empty">Loading…</p>`;

/**
 * A table. On a narrow screen each row becomes a block, with the headings as labels.
 * @param {{columns: string[], rows: unknown[][], empty?: string}} props
 */
export const Table = ({ columns, rows, empty }) =>
  rows.length === 0
    ? html`<p class="empty">${empty}</p>`
    : html`
      <table>
        <thead><tr>${columns.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead>
        <tbody>${rows.map((row) => html`<tr>${row.map((cell, i) => html`<td data-label=${columns[i]}>${cell}</td>`)}</tr>`)}</tbody>
      </table>`;

/** @param {{title: string, hint: string, spec: Omit<import('./charts.js').TimeSpec, 'label'>}} props */
export function Chart({ title, hint, spec }) {
  const element = useRef(/** @type {HTMLElement | null} */ (null));
  const chart = useRef(/** @type {ReturnType<typeof timeChart> | null} */ (null));
  useEffect(() => {
    const whole = { label: title, clock: true, height: 150, ...spec };
    if (chart.current) chart.current.update(whole);
    else if (element.current) chart.current = timeChart(element.current, whole);
  });
  useEffect(() => () => chart.current?.destroy(), []);
  return html`<${Card} title=${title} hint=${hint}><div ref=${element}></div><//>`;
}

/** @param {string} json */
const highlighted = (json) =>
  json.split(JSON_TOKEN).map((token, i) => {
    const kind = token.endsWith(':') ? 'name' : token.startsWith('"') ? 'string' : 'literal';
    return i % 2 === 0 ? token : html`<span class="json-${kind}">${token}</span>`;
  });

/** @param {{text: string, render?: (shown: string) => unknown, kind?: string}} props */
export function LongText({ text, render = String, kind = '' }) {
  const [length, setLength] = useState(PIECE);
  return html`
    <pre class="value ${kind}" tabindex="0">${text ? render(text.slice(0, length)) : html`<i class="muted">empty</i>`}</pre>
    ${text.length > length && html`
      <p class="row muted">
        The first ${grouped(length)} of ${grouped(text.length)} characters.
        <button type="button" onClick=${() => setLength(4 * length)}>Show more</button>
      </p>`}`;
}

/** @param {{value: Bytes, json?: string}} props */
export const Value = ({ value, json }) => html`<${LongText} text=${json ?? value.text} render=${json && highlighted} />`;

const kept = new Map();

/**
 * As useState, but the value survives a visit to another view.
 * @template T
 * @param {string} name
 * @param {T} initial
 * @returns {[T, (change: T | ((old: T) => T)) => void]}
 */
export function useKept(name, initial) {
  const [, redraw] = useState({});
  if (!kept.has(name)) kept.set(name, initial);
  return [kept.get(name), (change) => {
    kept.set(name, change instanceof Function ? change(kept.get(name)) : change);
    redraw({});
  }];
}

/**
 * Keeps the starts of the pages that were visited, for a list that only knows where its next page starts.
 * @template T
 * @param {T} first
 */
export function usePages(first) {
  const [starts, setStarts] = useState([first]);
  /** @param {T | undefined} next */
  const buttons = (next) =>
    (starts.length > 1 || next !== undefined) && html`
      <p class="row pages">
        <button aria-disabled=${starts.length === 1} onClick=${() => starts.length > 1 && setStarts(starts.slice(0, -1))}>Previous</button>
        ${starts.length > 2 && html`<button onClick=${() => setStarts([first])}>First</button>`}
        <button aria-disabled=${next === undefined} onClick=${() => next !== undefined && setStarts([...starts, next])}>Next</button>
      </p>`;
  return { from: starts[starts.length - 1], buttons, jump: (/** @type {T} */ start) => setStarts([...starts, start]) };
}
