// What all charts share: the theme, the style of each series, and a plot that follows its element.
import uPlot from './uplot.js';

/** One dash pattern for each colour, in CSS pixels, so that no series depends on its colour. */
const DASHES = [
  [],
  [7, 3],
  [2, 2],
  [9, 3, 2, 3],
  [14, 4],
  [2, 6],
  [8, 2, 2, 2, 2, 2],
  [5, 7],
  [2, 2, 2, 7],
  [13, 3, 5, 3],
];

/** @typedef {{colour: string, dash: number[]}} Look `colour` names a token of charts.css */

/**
 * @param {number} slot from 0; the styles repeat after ten
 * @returns {Look}
 */
export function seriesStyle(slot) {
  return { colour: `series-${(slot % DASHES.length) + 1}`, dash: DASHES[slot % DASHES.length] };
}

/**
 * Returns the current value of a token of charts.css, since a canvas does not know CSS variables.
 * @param {string} name
 */
export function token(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
}

/**
 * @param {string} tag
 * @param {string} className
 * @param {(Node | string)[]} children strings are inserted as text
 */
export function create(tag, className, ...children) {
  const element = document.createElement(tag);
  element.className = className;
  element.append(...children);
  return element;
}

/**
 * @param {Look} look
 * @returns {uPlot.Series}
 */
export function line({ colour, dash }) {
  return { stroke: token(colour), width: 1.75, dash: dash.map((length) => length * devicePixelRatio) };
}

/**
 * Draws on a plot's canvas in the style of labels. uPlot caches the state of the context, so it is restored.
 * @param {uPlot} plot
 * @param {(ctx: CanvasRenderingContext2D) => void} draw
 */
export function annotate({ ctx }, draw) {
  ctx.save();
  ctx.font = `${11 * devicePixelRatio}px ${token('font')}`;
  ctx.textAlign = 'left';
  ctx.textBaseline = 'bottom';
  ctx.fillStyle = ctx.strokeStyle = token('muted');
  draw(ctx);
  ctx.restore();
}

/** A uPlot that is as wide as its element, and is rebuilt when the colour scheme changes. */
export class Plot {
  element = create('div', 'chart-plot');
  /** @type {uPlot | undefined} */
  #plot;
  #options;
  #scheme = matchMedia('(prefers-color-scheme: dark)');
  #restyle = () => this.#plot && this.rebuild(this.#plot.data);
  #sizes = new ResizeObserver(() => {
    const width = this.element.clientWidth;
    if (width > 0 && width !== this.#plot?.width) this.#plot?.setSize({ width, height: this.#plot.height });
  });

  /** @param {() => Omit<uPlot.Options, 'width'>} options */
  constructor(options) {
    this.#options = options;
    this.element.setAttribute('role', 'img');
    this.#scheme.addEventListener('change', this.#restyle);
    this.#sizes.observe(this.element);
  }

  /**
   * Draws with new options.
   * @param {uPlot.AlignedData} data
   */
  rebuild(data) {
    // A hidden element has no width; the observer corrects it when the element appears.
    const width = this.element.clientWidth || 320;
    const options = { width, legend: { show: false }, ...this.#options() };
    // uPlot sets its size later. The page must not jump in between.
    this.element.style.height = `${options.height}px`;
    this.#plot?.destroy();
    this.#plot = new uPlot(options, data, this.element);
  }

  /** @param {uPlot.AlignedData} data */
  setData(data) {
    this.#plot?.setData(data);
  }

  destroy() {
    this.#scheme.removeEventListener('change', this.#restyle);
    this.#sizes.disconnect();
    this.#plot?.destroy();
  }
}
