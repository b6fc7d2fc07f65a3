// Draws the charts of a single-file page. Each is a record of io.lockstep.charts, stored as JSON where it belongs.
/** @import { Axis } from './chart-axes.js' */
/** @import { Band } from './chart-events.js' */
/** @import { Series } from './chart-points.js' */
import { rangeOf } from './chart-axes.js';
import { laneChart } from './chart-lanes.js';
import { pointChart } from './chart-points.js';
import { timeChart } from './charts.js';

/**
 * @param {Element} element
 * @param {{label: string, time: {seconds: number, binSeconds: number, bands: Band[]}, y: Axis, series: Series[]}} spec
 */
function binnedChart(element, { label, time, y, series }) {
  const x = Array.from(
    { length: Math.round(time.seconds / time.binSeconds) },
    (_, bin) => (bin + 0.5) * time.binSeconds,
  );
  const binned = series.map(({ label, points }) => {
    const byBin = new Map(points.map((point) => [Math.floor(point.x / time.binSeconds), point.y]));
    return { label, values: x.map((_, bin) => byBin.get(bin) ?? null) };
  });
  timeChart(element, {
    label,
    x,
    series: binned,
    unit: y.unit,
    log: y.log,
    range: [0, time.seconds],
    valueRange: y.range && rangeOf(y, []),
    bands: time.bands,
    height: 150,
    finished: true,
  });
}

const KINDS = { TimeChart: binnedChart, LaneChart: laneChart, PointChart: pointChart };

for (const element of document.querySelectorAll('[data-chart]')) {
  const kind = /** @type {keyof typeof KINDS} */ (element.getAttribute('data-chart'));
  KINDS[kind](element, JSON.parse(element.textContent));
}
