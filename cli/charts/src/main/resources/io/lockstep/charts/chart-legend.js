// The legend below a chart.
/** @import { Look } from './chart-plot.js' */
import { create } from './chart-plot.js';

const SVG = 'http://www.w3.org/2000/svg';

/**
 * Returns a short piece of a series' line.
 * @param {Look} look
 * @param {string} [shape] an SVG path to draw instead of a straight line
 */
export function lineSample({ colour, dash }, shape = 'M0 5H26') {
  const path = document.createElementNS(SVG, 'path');
  path.setAttribute('d', shape);
  path.style.stroke = `var(--${colour})`;
  path.style.strokeDasharray = dash.join(' ');
  const sample = document.createElementNS(SVG, 'svg');
  sample.setAttribute('aria-hidden', 'true');
  sample.append(path);
  return sample;
}

export class Legend {
  element = create('ul', 'chart-legend');

  /** @param {{label: string, sample: Element}[]} series */
  setSeries(series) {
    this.element.replaceChildren(
      ...series.map(({ label, sample }) =>
        create('li', '', sample, create('span', 'chart-label', label), create('span', 'chart-value')),
      ),
    );
  }

  /** @param {string[]} values one for each series */
  setValues(values) {
    this.element.querySelectorAll('.chart-value').forEach((element, i) => (element.textContent = values[i]));
  }
}
