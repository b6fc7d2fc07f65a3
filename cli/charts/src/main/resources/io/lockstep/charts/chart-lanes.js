// Horizontal bars in parallel lanes. uPlot draws the axes; the bars are elements, which have patterns and tooltips.
/** @import uPlot from './uplot.js' */
/** @import { Axis } from './chart-axes.js' */
/** @import { Band } from './chart-events.js' */
import { bottomAxis, namedAxis, rangeOf, scale } from './chart-axes.js';
import { drawBands } from './chart-events.js';
import { Legend } from './chart-legend.js';
import { Plot, annotate, create } from './chart-plot.js';

/** @typedef {{label: string, fill: string}} Kind */
/** @typedef {{kind: Kind, from: number, to: number, text: string, detail: string}} Span */
/** @typedef {{label: string, spans: Span[]}} Lane */

/**
 * @param {Element} element
 * @param {{label: string, x: Axis, bands: Band[], lanes: Lane[]}} spec
 */
export function laneChart(element, { label, x, bands, lanes }) {
  const spans = lanes.flatMap((lane) => lane.spans);
  const range = rangeOf(
    x,
    spans.flatMap(({ from, to }) => [from, to]),
  );
  const hasTexts = spans.some(({ text }) => text);
  const top = bands.length > 0 ? 18 : 0;
  const plot = new Plot(() => ({
    height: top + lanes.length * (hasTexts ? 36 : 24) + 24,
    padding: [top, 16, 0, 0],
    scales: {
      x: scale(() => range, x.log),
      y: { ...scale(() => (hasTexts ? [-0.3, lanes.length - 0.3] : [-0.5, lanes.length - 0.5])), dir: -1 },
    },
    axes: [bottomAxis(x), namedAxis(lanes.map((lane) => lane.label))],
    series: [{}, {}],
    cursor: { show: false },
    hooks: { drawAxes: [(drawn) => drawBands(drawn, bands)], draw: [(drawn) => drawLanes(drawn, lanes)] },
  }));
  plot.element.setAttribute('aria-label', label);
  const empty = create('div', 'chart-empty', spans.length > 0 ? '' : 'No data');
  element.append(create('div', 'chart', plot.element, empty, legendOf(spans).element));
  plot.rebuild([range, [null, null]]);
}

/** @param {Span[]} spans */
function legendOf(spans) {
  const kinds = new Map(spans.map(({ kind }) => [kind.label, kind]));
  const legend = new Legend();
  legend.setSeries([...kinds.values()].map((kind) => ({ label: kind.label, sample: bar(kind) })));
  return legend;
}

/** @param {Kind} kind */
function bar(kind) {
  return create('span', `bar ${kind.fill.toLowerCase()}`);
}

/**
 * @param {uPlot} plot
 * @param {Lane[]} lanes
 */
function drawLanes(plot, lanes) {
  plot.over.replaceChildren();
  lanes.forEach(({ spans }, row) => {
    for (const { kind, from, to, detail } of spans) {
      const [left, right] = [from, to].map((value) => Math.round(plot.valToPos(value, 'x')));
      const element = plot.over.appendChild(bar(kind));
      element.title = detail;
      element.style.top = `${Math.round(plot.valToPos(row, 'y'))}px`;
      element.style.left = `${left}px`;
      element.style.width = `${Math.max(2, right - left)}px`;
    }
    drawTexts(
      plot,
      spans.filter(({ text }) => text),
      row,
    );
  });
}

/**
 * Writes the texts below their bars, except those that would overlap the previous one.
 * @param {uPlot} plot
 * @param {Span[]} spans
 * @param {number} row
 */
function drawTexts(plot, spans, row) {
  annotate(plot, (ctx) => {
    let free = 0;
    for (const { from, text } of spans) {
      const { width } = ctx.measureText(text);
      const left = Math.min(Math.max(plot.bbox.left, plot.valToPos(from, 'x', true)), ctx.canvas.width - width);
      if (left < free) continue;
      ctx.fillText(text, left, plot.valToPos(row, 'y', true) + 22 * devicePixelRatio);
      free = left + width + 8 * devicePixelRatio;
    }
  });
}
