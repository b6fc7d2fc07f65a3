// The chart of values over time, for the console and for the pages of the lab and the fault tests.
/** @import uPlot from './uplot.js' */
import { extent, scale, timeAxis, valueAxis } from './chart-axes.js';
import { drawBands } from './chart-events.js';
import { format, formatTime } from './chart-format.js';
import { Legend, lineSample } from './chart-legend.js';
import { Plot, create, line, seriesStyle, token } from './chart-plot.js';

export { format };

/**
 * @typedef {object} TimeSpec
 * @property {string} label the accessible name
 * @property {number[]} x in seconds, ascending
 * @property {{label: string, values: (number | null)[]}[]} series a value for each x; null is a gap
 * @property {string} unit see {@link format}
 * @property {boolean} [clock] whether x is Unix time
 * @property {[number, number]} [range] of x; by default that of the data
 * @property {[number, number]} [valueRange] by default it fits the values
 * @property {number} [top] an axis that fits the values reaches at least to this one
 * @property {boolean} [finished] whether this is a past run, whose last values the legend leaves out
 * @property {boolean} [log] whether the axis of values is logarithmic
 * @property {number} [height] in pixels, without the legend
 * @property {{from: number, to: number, label: string}[]} [bands] shaded periods
 * @property {{at: number, label: string}[]} [marks] vertical lines
 */

/**
 * Appends a chart to an element. Its legend shows the values under the pointer, or else those of the last x.
 * @param {Element} element
 * @param {TimeSpec} spec
 * @returns {{update(spec: TimeSpec): void, destroy(): void}}
 */
export function timeChart(element, spec) {
  return new TimeChart(element, spec);
}

class TimeChart {
  #spec;
  /** The parts of the spec that uPlot cannot change in a plot that exists. */
  #layout = '';
  /** @type {Map<string, number>} */
  #slots = new Map();
  #plot = new Plot(() => this.#options());
  #legend = new Legend();
  #hovered = create('div', 'chart-hovered');
  #empty = create('div', 'chart-empty');
  #root = create('div', 'chart', this.#plot.element, this.#empty, this.#hovered, this.#legend.element);

  /**
   * @param {Element} element
   * @param {TimeSpec} spec
   */
  constructor(element, spec) {
    this.#spec = spec;
    element.append(this.#root);
    this.update(spec);
  }

  /** @param {TimeSpec} spec */
  update(spec) {
    this.#spec = spec;
    const labels = spec.series.map(({ label }) => label);
    // uPlot would clip what is below the range, so it is drawn at the lower end.
    const floor = spec.valueRange?.[0] ?? -Infinity;
    const columns = spec.series.map(({ values }) =>
      spec.x.map((_, i) => (Number.isFinite(values[i]) ? Math.max(floor, Number(values[i])) : null)),
    );
    this.#plot.element.setAttribute('aria-label', spec.label);
    this.#empty.textContent = columns.flat().some((value) => value != null) ? '' : 'No data';
    const layout = JSON.stringify([labels, spec.unit, spec.clock, spec.log, spec.height]);
    if (layout === this.#layout) {
      this.#plot.setData([spec.x, ...columns]);
      return;
    }
    this.#layout = layout;
    this.#assignSlots(labels);
    this.#legend.setSeries(labels.map((label) => ({ label, sample: lineSample(this.#seriesStyle(label)) })));
    this.#plot.rebuild([spec.x, ...columns]);
  }

  destroy() {
    this.#plot.destroy();
    this.#root.remove();
  }

  /**
   * A series keeps its style while others come and go.
   * @param {string[]} labels
   */
  #assignSlots(labels) {
    this.#slots = new Map([...this.#slots].filter(([label]) => labels.includes(label)));
    for (const label of labels.filter((each) => !this.#slots.has(each))) {
      const used = new Set(this.#slots.values());
      this.#slots.set(
        label,
        labels.findIndex((_, slot) => !used.has(slot)),
      );
    }
  }

  /** @param {string} label */
  #seriesStyle(label) {
    return seriesStyle(this.#slots.get(label) ?? 0);
  }

  /** @returns {Omit<uPlot.Options, 'width'>} */
  #options() {
    const { series, unit, clock, log, height = 180 } = this.#spec;
    const values = () => this.#spec.series.flatMap((each) => each.values);
    return {
      height,
      padding: [18, clock ? 26 : 16, 0, 0],
      scales: {
        x: scale(() => this.#period()),
        y: scale(() => this.#spec.valueRange ?? extent([...values(), this.#spec.top ?? null], log), log),
      },
      axes: [timeAxis(clock), valueAxis(unit, log, values)],
      series: [{}, ...series.map(({ label }) => this.#line(label))],
      cursor: { y: false, drag: { x: false, y: false }, points: { size: 7 } },
      hooks: {
        drawAxes: [(plot) => drawBands(plot, this.#bands())],
        draw: [(plot) => this.#showValues(plot.cursor.idx)],
        setCursor: [(plot) => this.#showValues(plot.cursor.idx)],
      },
    };
  }

  /**
   * @param {string} label
   * @returns {uPlot.Series}
   */
  #line(label) {
    const colour = token(this.#seriesStyle(label).colour);
    return {
      ...line(this.#seriesStyle(label)),
      fill: this.#spec.series.length === 1 ? `${colour}18` : undefined,
      points: { show: false, size: 4, fill: colour, filter: isolatedPoints },
    };
  }

  /** @returns {[number, number]} */
  #period() {
    const { x, range, clock } = this.#spec;
    const start = x[0] ?? (clock ? Date.now() / 1000 : 0);
    const [from, to] = range ?? [start, x.at(-1) ?? start];
    return [from, Math.max(to, from + 1)];
  }

  #bands() {
    const { bands = [], marks = [] } = this.#spec;
    return [...bands, ...marks.map(({ at, label }) => ({ from: at, to: at, label }))];
  }

  /** @param {number | null | undefined} hovered the index of the x under the pointer */
  #showValues(hovered) {
    const { x, series, unit, finished } = this.#spec;
    const index = hovered ?? (finished ? null : x.length - 1);
    this.#legend.setValues(series.map(({ values }) => (index == null ? '' : format(values[index], unit))));
    this.#hovered.textContent = hovered != null && hovered in x ? this.#moment(hovered) : '';
  }

  /**
   * Names a time and its events, whose labels may not fit above the plot.
   * @param {number} index
   */
  #moment(index) {
    const { x, clock } = this.#spec;
    const events = this.#bands().filter(({ from, to }) => from <= x[index] && to > (x[index - 1] ?? x[index]));
    return [formatTime(x[index], clock), ...events.map(({ label }) => label)].join(' · ');
  }
}

/**
 * Returns the indexes of values between two gaps, which a line alone would not show.
 * @param {uPlot} plot
 * @param {number} seriesIndex
 */
function isolatedPoints(plot, seriesIndex) {
  const values = plot.data[seriesIndex];
  return [...values.keys()].filter((i) => values[i] != null && values[i - 1] == null && values[i + 1] == null);
}
