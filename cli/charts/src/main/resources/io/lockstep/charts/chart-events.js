// Bands and marks: what happened at the times that a chart shows.
/** @import uPlot from './uplot.js' */
import { annotate, token } from './chart-plot.js';

/** @typedef {{from: number, to: number, label: string}} Band a mark is a band that ends where it starts */

/**
 * Shades the bands behind the series, and writes their labels above the plot.
 * @param {uPlot} plot
 * @param {Band[]} bands
 */
export function drawBands(plot, bands) {
  const { bbox } = plot;
  const end = bbox.left + bbox.width;
  const visible = bands
    .map(({ from, to, label }) => ({
      left: Math.max(bbox.left, Math.round(plot.valToPos(from, 'x', true))),
      right: Math.min(end, Math.round(plot.valToPos(to, 'x', true))),
      label,
    }))
    .filter(({ left, right }) => left <= right)
    .sort((a, b) => a.left - b.left);
  annotate(plot, (ctx) => {
    visible.forEach(({ left, right, label }, i) => {
      ctx.fillStyle = token(left === right ? 'muted' : 'band');
      ctx.fillRect(left, bbox.top, Math.max(right - left, devicePixelRatio), bbox.height);
      ctx.fillStyle = token('muted');
      const space = (visible[i + 1]?.left ?? ctx.canvas.width) - left - 4 * devicePixelRatio;
      ctx.fillText(shortened(ctx, label, space), left, bbox.top - 3 * devicePixelRatio);
    });
  });
}

/**
 * @param {CanvasRenderingContext2D} ctx
 * @param {string} label
 * @param {number} space in pixels of the canvas
 */
function shortened(ctx, label, space) {
  const width = ctx.measureText(label).width;
  if (width <= space) return label;
  const fitting = Math.floor((label.length * space) / width) - 2;
  return fitting < 2 ? '' : `${label.slice(0, fitting).trimEnd()}…`;
}
