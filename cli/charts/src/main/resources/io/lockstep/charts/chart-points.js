// Points on two axes. uPlot's own series share one ascending x, so uPlot draws only the axes here.
/** @import uPlot from './uplot.js' */
/** @import { Axis } from './chart-axes.js' */
import { bottomAxis, rangeOf, scale, title, valueAxis } from './chart-axes.js';
import { Legend, lineSample } from './chart-legend.js';
import { Plot, annotate, create, seriesStyle, token } from './chart-plot.js';

/** @typedef {{label: string, points: {x: number, y: number}[], notes: string[]}} Series */

/** A circle, a square, a triangle and a diamond, as SVG paths relative to their centre. */
const MARKERS = ['m-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0', 'm-3-3h6v6h-6z', 'm0-4l4 7h-8z', 'm0-4l4 4l-4 4l-4-4z'];

/**
 * @param {Element} element
 * @param {{label: string, lines: 'CURVES' | 'DIAGONAL', x: Axis, y: Axis, series: Series[]}} spec
 */
export function pointChart(element, { label, lines, x, y, series }) {
  const points = series.flatMap((each) => each.points);
  const [xs, ys] = [points.map((point) => point.x), points.map((point) => point.y)];
  const plot = new Plot(() => ({
    height: lines === 'DIAGONAL' ? 400 : 260,
    padding: [18, 24, 0, 0],
    scales: { x: scale(() => rangeOf(x, xs), x.log), y: scale(() => rangeOf(y, ys), y.log) },
    axes: [
      { ...bottomAxis(x, () => xs), ...title(x) },
      { ...valueAxis(y.unit, y.log, () => ys), ...title(y) },
    ],
    series: [{}, {}],
    cursor: { show: false },
    hooks: {
      drawAxes: lines === 'DIAGONAL' ? [drawDiagonal] : [],
      draw: series.map((each, slot) => (drawn) => drawSeries(drawn, each, slot, lines === 'CURVES')),
    },
  }));
  const legend = new Legend();
  legend.setSeries(
    series.map(({ label }, slot) => ({
      label,
      sample: lineSample({ ...seriesStyle(slot), dash: [] }, `M19 5${marker(slot)}`),
    })),
  );
  plot.element.setAttribute('aria-label', label);
  const empty = create('div', 'chart-empty', points.length > 0 ? '' : 'No data');
  element.append(create('div', 'chart', plot.element, empty, legend.element));
  plot.rebuild([rangeOf(x, xs), [null, null]]);
}

/** @param {number} slot */
function marker(slot) {
  return MARKERS[slot % MARKERS.length];
}

/**
 * Shades the half in which x is greater than y.
 * @param {uPlot} plot
 */
function drawDiagonal(plot) {
  const { left, top, width, height } = plot.bbox;
  const diagonal = `M${left} ${top + height}l${width} ${-height}`;
  annotate(plot, (ctx) => {
    ctx.fillStyle = token('grid');
    ctx.fill(new Path2D(`${diagonal}v${height}z`));
    ctx.stroke(new Path2D(diagonal));
  });
}

/**
 * @param {uPlot} plot
 * @param {Series} series
 * @param {number} slot
 * @param {boolean} connected
 */
function drawSeries(plot, { points, notes }, slot, connected) {
  /** @type {(value: number, axis: string) => number} */
  const position = (value, axis) => plot.valToPos(Math.max(value, plot.scales[axis].min ?? 0), axis, true);
  const pixels = points.map(({ x, y }) => [position(x, 'x'), position(y, 'y')]);
  const places = pixels.map((pixel) => pixel.map((each) => Math.round(each / devicePixelRatio)).join(' '));
  annotate(plot, (ctx) => {
    ctx.fillStyle = ctx.strokeStyle = token(seriesStyle(slot).colour);
    notes.forEach((note, i) => ctx.fillText(note, pixels[i][0], pixels[i][1] - 6 * devicePixelRatio));
    ctx.scale(devicePixelRatio, devicePixelRatio);
    ctx.lineWidth = connected ? 1.75 : 1;
    new Set(places).forEach((place) => ctx.stroke(new Path2D(`M${place}${marker(slot)}`)));
    ctx.setLineDash(seriesStyle(slot).dash);
    if (connected) ctx.stroke(new Path2D(`M${places.join('L')}`));
  });
}
