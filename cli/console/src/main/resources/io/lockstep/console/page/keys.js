// The view Keys: folders and search on one side, the chosen key on the other. Prefixes and keys are in Base64.
import { call, useRepeated, useResult } from './api.js';
import { Key } from './key.js';
import { address, Card, counted, Notice, Pending, submitted, toBase64, toText, typed, usePages } from './parts.js';
import { html, useRef, useState } from './preact.js';

const MAX_MATCHES = 100;

/** A search reads all keys below its prefix. Before it is repeated, it rests this many times as long as it took. */
const SEARCH_REST = 5;
const BASE64 = /^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

/** @typedef {{site: string, prefix: string, key: string}} Place */

/**
 * Returns a parameter of the address, if it is Base64.
 * @type {(view: View, name: string) => string}
 */
export const bytesOf = (view, name) => BASE64.exec(view.params.get(name) ?? '')?.[0] ?? '';

/**
 * A link to a key, next to the other keys of its folder.
 * @param {{site: Site, name: Bytes}} props
 */
export function KeyLink({ site, name }) {
  const prefix = btoa(atob(name.base64).replace(/[^/]*$/, ''));
  return html`<a class="key" href=${address('keys', { site: site.id, prefix, key: name.base64 })}>${name.text}</a>`;
}

/** @param {{place: Place}} props */
function Crumbs({ place: { site, prefix } }) {
  const parts = atob(prefix).match(/[^/]*\/|[^/]+/g) ?? [];
  return html`
    <nav class="crumbs" aria-label="Folders">
      <a href=${address('keys', { site })}>All keys</a>
      ${parts.map((part, i) => html`<a href=${address('keys', { site, prefix: btoa(parts.slice(0, i + 1).join('')) })}>${toText(part)}</a>`)}
    </nav>`;
}

/** @param {{place: Place, entries: Listing['entries']}} props */
const Entries = ({ place, entries }) => html`
  <ul class="entries">
    ${entries.map(({ key, name, folder }) => html`
      <li key=${key}>
        <a class=${folder ? 'folder' : ''} aria-current=${!folder && key === place.key}
            href=${address('keys', folder ? { site: place.site, prefix: key } : { ...place, key })} title=${name}>
          <span class="clipped">${name}</span>
        </a>
      </li>`)}
  </ul>`;

/**
 * Returns the key for a name that is typed as the list shows it, or with its folder.
 * @param {string} prefix
 * @param {string} name one character for each byte, as in the result
 */
function fullName(prefix, name) {
  const folder = atob(prefix).replace(/[^/]*$/, '');
  return name.startsWith(atob(prefix)) ? name : folder + name;
}

/**
 * Returns the key at which a list continues.
 * @type {typeof fullName}
 */
const start = (prefix, name) => (fullName(prefix, name) < atob(prefix) ? atob(prefix) : fullName(prefix, name));

/**
 * A link to a key that no list shows if it was deleted.
 * @param {{place: Place, name: string}} props the name has one character for each byte
 */
const HistoryLink = ({ place, name }) => html`
  <p><a class="key" href=${address('keys', { ...place, key: btoa(name) })}>Open the history of “${toText(name)}”</a></p>`;

/** @param {{place: Place}} props */
function Folder({ place }) {
  const pages = usePages('');
  const [name, setName] = useState('');
  const listing = useResult('list', { site: place.site, prefix: place.prefix, from: pages.from }, 2000);
  return html`
    <${Pending} of=${listing} />
    ${listing.result && html`
      <${Entries} place=${place} entries=${listing.result.entries} />
      <p class="muted">${counted(listing.result.keys, 'key')} ${pages.from ? 'from this page on' : place.prefix ? 'with this prefix' : 'in all'}</p>`}
    ${place.prefix && !place.key && listing.result?.keys === 0 && html`<${HistoryLink} place=${place} name=${atob(place.prefix)} />`}
    ${pages.buttons(listing.result?.next)}
    ${(listing.result?.next !== undefined || pages.from) && html`
      <form class="row" onSubmit=${submitted(() => pages.jump(btoa(start(place.prefix, atob(toBase64(name))))))}>
        <input aria-label="Name" placeholder="Jump to a name" value=${name} onInput=${typed(setName)} />
        <button>Jump</button>
      </form>`}`;
}

/** @param {{place: Place, text: string}} props */
function Matches({ place, text }) {
  const pages = usePages('');
  const nothing = { entries: [], keys: 0, next: pages.from, from: pages.from };
  const [newest, setNewest] = useState(/** @type {Listing & {from: string}} */ (nothing));
  const found = newest.from === pages.from ? newest : nothing;
  const isBusy = (/** @type {Listing} */ sum) => sum.next !== undefined && sum.entries.length < MAX_MATCHES;
  const error = useRepeated(pages.from, 2000, async (isCurrent) => {
    const began = performance.now();
    for (let sum = /** @type {Listing} */ (nothing); isBusy(sum); ) {
      const more = await call('search', { site: place.site, prefix: place.prefix, text, from: sum.next });
      if (!isCurrent()) return;
      const part = { entries: [...sum.entries, ...more.entries], keys: sum.keys + more.keys, next: more.next, from: pages.from };
      // The result of the last search stays until this one is complete.
      setNewest((old) => (isBusy(part) && old.from === part.from && !isBusy(old) ? old : part));
      sum = part;
    }
    await new Promise((resume) => setTimeout(resume, SEARCH_REST * (performance.now() - began)));
  });
  return html`
    <${Notice} text=${error} />
    <${Entries} place=${place} entries=${found.entries} />
    <p class="muted" role="status">${isBusy(found) ? 'Searching… ' : ''}${found.entries.length} found in ${counted(found.keys, 'key')}</p>
    <${HistoryLink} place=${place} name=${fullName(place.prefix, atob(toBase64(text)))} />
    ${pages.buttons(isBusy(found) ? undefined : found.next)}`;
}

/** @param {{place: Place, readOnly: boolean}} props */
function Browser({ place, readOnly }) {
  const [name, setName] = useState(toText(atob(place.prefix)));
  const [text, setText] = useState('');
  const [wanted, setWanted] = useState('');
  const delay = useRef(0);
  const search = (/** @type {string} */ next) => {
    setText(next);
    clearTimeout(delay.current);
    delay.current = setTimeout(() => setWanted(next), 300);
  };
  const go = () => location.assign(address('keys', { site: place.site, prefix: toBase64(name), key: name.endsWith('/') ? '' : toBase64(name) }));
  const create = !readOnly && html`<a class="button" href=${address('keys', { ...place, key: '', new: '1' })}>New key</a>`;
  return html`
    <section class="card">
      <header><${Crumbs} place=${place} />${create}</header>
      <form class="row" onSubmit=${submitted(go)}>
        <input aria-label="Prefix" placeholder="Go to a prefix or a key" value=${name} onInput=${typed(setName)} />
        <button>Go</button>
      </form>
      <input type="search" aria-label="Search" placeholder="Search the names of these keys" value=${text} onInput=${typed(search)} />
      ${wanted ? html`<${Matches} key=${wanted} place=${place} text=${wanted} />` : html`<${Folder} place=${place} />`}
    </section>`;
}

/** @param {{view: View}} props */
export function Keys({ view }) {
  const [prefix, key] = ['prefix', 'key'].map((name) => bytesOf(view, name));
  const place = { site: view.site.id, prefix, key };
  return html`
    <div class="split">
      <${Browser} key="in ${prefix}" place=${place} readOnly=${view.readOnly} />
      ${key || view.params.has('new')
        ? html`<${Key} key="of ${key}" place=${place} readOnly=${view.readOnly} />`
        : html`<${Card}><p class="empty">Select a key to see its value and its history.</p><//>`}
    </div>`;
}
