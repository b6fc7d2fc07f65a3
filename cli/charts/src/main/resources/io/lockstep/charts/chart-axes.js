// The scales and axes of the charts.
/** @import uPlot from './uplot.js' */
import { format, formatTime } from './chart-format.js';
import { token } from './chart-plot.js';

/** @typedef {{title: string, unit: string, log: boolean, range?: [number, number], names: string[]}} Axis */

const DECIMAL_STEPS = Array.from({ length: 24 }, (_, i) => [1, 2, 5].map((m) => Number(`${m}e${i - 8}`))).flat();
const TIME_STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21600, 86400, 604800];
const BYTE_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);
const CHARACTER_WIDTH = 6.6;

/**
 * Returns the range of an axis that holds all values: from zero, or in whole decades if it is logarithmic.
 * @param {(number | null)[]} values
 * @param {boolean} [log]
 * @returns {[number, number]}
 */
export function extent(values, log) {
  let [least, most] = [Infinity, 0];
  for (const value of values) {
    if (value == null || !Number.isFinite(value) || (log && value <= 0)) continue;
    least = Math.min(least, value);
    most = Math.max(most, value);
  }
  if (!log) return [Math.min(0, least), most * 1.1 || 1];
  if (most === 0) return [1, 10];
  const lowest = Math.floor(Math.log10(least));
  return [Number(`1e${lowest}`), Number(`1e${Math.max(lowest + 1, Math.ceil(Math.log10(most)))}`)];
}

/**
 * @param {() => [number, number]} range
 * @param {boolean} [log] such a scale has no zero, so zero is drawn at its lower end
 * @returns {uPlot.Scale}
 */
export function scale(range, log) {
  return { time: false, range, distr: log ? 3 : 1, clamp: (_plot, _value, least) => least };
}

/** @returns {uPlot.Axis} */
function axis() {
  return {
    stroke: token('muted'),
    font: `11px ${token('font')}`,
    gap: 7,
    ticks: { show: false },
    grid: { stroke: token('grid'), width: 1 },
  };
}

/**
 * @param {boolean} [clock]
 * @returns {uPlot.Axis}
 */
export function timeAxis(clock) {
  return {
    ...axis(),
    size: 24,
    space: clock ? 84 : 56,
    incrs: TIME_STEPS,
    grid: { show: false },
    values: (_plot, ticks) => ticks.map((tick) => formatTime(tick, clock)),
  };
}

/**
 * @param {string} unit
 * @param {boolean} [log]
 * @param {() => (number | null)[]} [values] if some are drawn at the lower end but are less, its label says so
 * @returns {uPlot.Axis}
 */
export function valueAxis(unit, log, values = () => []) {
  return {
    ...axis(),
    space: 26,
    // Most labels fit the least width, so that charts above each other line up.
    size: (_plot, labels) => Math.max(58, ...(labels ?? []).map((label) => label.length * CHARACTER_WIDTH + 10)),
    values: (_plot, ticks) => {
      const floored = log && values().some((value) => value != null && value < ticks[0]);
      return ticks.map((tick, i) => (floored && i === 0 ? '≤ ' : '') + format(tick, unit));
    },
    incrs: unit === 'B' ? BYTE_STEPS : DECIMAL_STEPS,
    ...(log && { splits: decades, filter: (_plot, ticks) => ticks }),
  };
}

/**
 * @param {string[]} names of the positions 0, 1, 2 and so on
 * @returns {uPlot.Axis}
 */
export function namedAxis(names) {
  return {
    ...valueAxis(''),
    stroke: token('text'),
    grid: { show: false },
    splits: () => [...names.keys()],
    values: () => names,
  };
}

/**
 * @param {Axis} axis
 * @param {() => number[]} [values] as for {@link valueAxis}
 * @returns {uPlot.Axis}
 */
export function bottomAxis({ unit, log, names }, values) {
  if (unit === 's') return timeAxis();
  return { ...(names.length > 0 ? namedAxis(names) : valueAxis(unit, log, values)), size: 24, space: 64 };
}

/**
 * @param {Axis} axis
 * @returns {uPlot.Axis}
 */
export function title({ title }) {
  return { label: title, labelSize: 18, labelFont: `12px ${token('font')}` };
}

/**
 * @param {Axis} axis
 * @param {number[]} values
 */
export function rangeOf({ range, log }, values) {
  return range && !log ? range : extent(range ?? values, log);
}

/**
 * Returns as many powers of ten as have space on the axis.
 * @param {uPlot} plot
 * @param {number} axisIndex
 * @param {number} least
 * @param {number} most
 */
function decades(plot, axisIndex, least, most) {
  const fitting = Math.max(1, axisIndex === 0 ? plot.width / 70 : (plot.height - 40) / 16);
  const step = Math.ceil(Math.log10(most / least) / fitting);
  const ticks = [];
  for (let tick = least; tick <= most * 1.001; tick *= 10 ** step) ticks.push(tick);
  return ticks;
}
