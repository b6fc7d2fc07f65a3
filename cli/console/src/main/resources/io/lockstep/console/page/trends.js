// The charts of the last minutes.
import { Chart } from './parts.js';
import { html } from './preact.js';

/** A chart spans at least this long, and grows with the history. */
const MIN_SECONDS = 60;

/** Rates are averaged over this many moments, because the responses don't arrive exactly once a round. */
const RATE_MOMENTS = 4;

/** A promotion or a restore skips revisions. No cluster writes this many a second. */
const MAX_RATE = 1e6;

/**
 * The axis of a chart reaches at least to its top, so that noise looks small.
 * @type {Record<string, {title: string, hint: string, unit: string, top?: number, of: (figures: Figures) => number | undefined}>}
 */
const OF_MEMBERS = {
  staleness: { title: 'Proven staleness', hint: 'No copy is older. Up to 2 s is normal.', unit: 'ms', top: 10_000, of: (f) => f.stalenessMillis },
  lag: { title: 'Lag', hint: 'Log entries that a member has yet to apply. At a standby, the source’s revisions.', unit: '', top: 20, of: (f) => f.lag },
  calls: { title: 'Calls', hint: 'Reads and writes of keys, from all clients.', unit: '/s', top: 10, of: (f) => f.callsPerSecond },
  latency: { title: 'Latency', hint: 'The mean time of those calls in the member.', unit: 'ms', top: 20, of: (f) => f.latencyMillis },
  space: { title: 'Space', hint: 'The size of the keys and their history.', unit: 'B', top: 2 ** 25, of: (f) => f.sizeBytes },
};

/**
 * @param {{time: number}[]} moments
 * @returns {{x: number[], range: [number, number]}}
 */
export function timeAxis(moments) {
  const x = moments.map((moment) => moment.time);
  const end = x.at(-1) ?? Date.now() / 1000;
  return { x, range: [Math.min(x[0] ?? end, end - MIN_SECONDS), end] };
}

/** @type {(moment: Moment, site: Site) => Site | undefined} */
const siteAt = (moment, site) => moment.picture.sites.find((each) => each.id === site.id);

/**
 * Returns the times in which the site had no leader.
 * @param {View} view
 */
function outages({ moments, site }) {
  /** @type {{from: number, to: number, label: string}[]} */
  const bands = [];
  moments.slice(1).forEach((moment, i) => {
    const then = siteAt(moment, site);
    if (!then || then.hasLeader || !then.members.some((member) => member.state === 'NO_LEADER')) return;
    const last = bands.at(-1);
    if (last?.to === moments[i].time) last.to = moment.time;
    else bands.push({ from: moments[i].time, to: moment.time, label: 'no leader' });
  });
  return bands;
}

/** @param {{view: View, kind: string}} props */
export function MemberTrend({ view, kind }) {
  const { title, hint, unit, top, of } = OF_MEMBERS[kind];
  const series = view.site.members.map(({ id, name }) => ({
    label: name,
    values: view.moments.map((moment) => {
      const figures = siteAt(moment, view.site)?.members.find((member) => member.id === id)?.figures;
      return (figures && of(figures)) ?? null;
    }),
  }));
  const where = view.picture.sites.length > 1 ? ` at site ${view.site.name}` : '';
  return html`<${Chart} title=${title + where} hint=${hint} spec=${{ ...timeAxis(view.moments), series, unit, top, bands: outages(view) }} />`;
}

/** @param {{view: View}} props */
export function RevisionTrend({ view: { moments, picture, tour } }) {
  const series = picture.sites.map((site) => ({
    label: `site ${site.name}`,
    values: moments.map((moment, i) => {
      const earlier = moments[Math.max(0, i - RATE_MOMENTS)];
      const [before, now] = [siteAt(earlier, site), siteAt(moment, site)];
      if (!before?.members.some((member) => member.figures) || !now?.members.some((member) => member.figures)) return null;
      const rate = Number(BigInt(now.revision) - BigInt(before.revision)) / (moment.time - earlier.time);
      return rate >= 0 && rate < MAX_RATE ? rate : null;
    }),
  }));
  const hint = tour ? 'The tour writes the time at each site, to keep it busy.' : 'Each write or transaction that changes keys makes one.';
  return html`<${Chart} title="Revisions" hint=${hint} spec=${{ ...timeAxis(moments), series, unit: '/s', top: 10 }} />`;
}

/** @param {{view: View}} props */
export function LinkTrend({ view: { moments, picture } }) {
  const name = (/** @type {Link} */ link) => `${link.from} → ${link.to} ${link.prefix ?? ''}`;
  const series = picture.links.map(name).map((label) => ({
    label,
    values: moments.map((moment) => moment.picture.links.find((link) => name(link) === label)?.behindMillis ?? null),
  }));
  const hint = 'A site has all writes of the other that are older than this.';
  return html`<${Chart} title="Delay between sites" hint=${hint} spec=${{ ...timeAxis(moments), series, unit: 'ms', top: 10_000 }} />`;
}
