// Numbers and times as people read them.

const THREE_DIGITS = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });
const WHOLE = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });

/**
 * The multiples of a unit, from the smallest up: each with its size and its suffix.
 * @type {Map<string, [number, string][]>}
 */
const MULTIPLES = new Map([
  [
    'ms',
    [
      [1, ' ms'],
      [1000, ' s'],
    ],
  ],
  [
    '/s',
    [
      [1, '/s'],
      [1e3, 'k/s'],
      [1e6, 'M/s'],
    ],
  ],
  [
    'B',
    [
      [1, ' B'],
      [2 ** 10, ' KiB'],
      [2 ** 20, ' MiB'],
      [2 ** 30, ' GiB'],
      [2 ** 40, ' TiB'],
    ],
  ],
]);

/**
 * Formats a value with its unit, such as "1.25 s" for 1250 ms. A missing value is a dash.
 * @param {number | null | undefined} value
 * @param {string} unit 'ms', '/s' and 'B' are scaled; any other is appended
 */
export function format(value, unit) {
  if (value == null || !Number.isFinite(value)) return '–';
  const multiples = MULTIPLES.get(unit) ?? [[1, unit && ` ${unit}`]];
  const [size, suffix] = multiples.findLast(([least]) => Math.round(Math.abs(value)) >= least) ?? multiples[0];
  const scaled = value / size;
  return (Math.abs(scaled) < 100 ? THREE_DIGITS : WHOLE).format(scaled) + suffix;
}

/**
 * @param {number} seconds
 * @param {boolean} [clock] whether this is Unix time, which is shown as local HH:MM:SS
 */
export function formatTime(seconds, clock) {
  return clock ? new Date(seconds * 1000).toTimeString().slice(0, 8) : `${Number(seconds.toFixed(2))} s`;
}
