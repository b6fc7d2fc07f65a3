// A steady load of reads at all consistency levels at once.
import { call } from './api.js';
import { Chart, Notice, useKept } from './parts.js';
import { html, useEffect, useRef, useState } from './preact.js';
import { timeAxis } from './trends.js';

const MAX_SECONDS = 300;
const MAX_IN_FLIGHT = 3;

/** @type {{title: string, hint: string, unit: string, of: (second: Second) => number | undefined}[]} */
const CHARTS = [
  { title: 'Availability', hint: 'The reads that were answered within a second.', unit: '%', of: (s) => (100 * s.answered) / s.sent },
  { title: 'Latency', hint: 'The median time of the answered reads.', unit: 'ms', of: (s) => s.latencyMillis },
  { title: 'Proven staleness', hint: 'The oldest that a response may have been.', unit: 'ms', of: (s) => s.stalenessMillis },
];

/** @param {{request: {member: string, key: string, consistency: string}}} props */
export function SteadyLoad({ request }) {
  const [running, setRunning] = useKept('load runs', false);
  const [seconds, setSeconds] = useKept('load seconds', /** @type {{time: number, levels: Second[]}[]} */ ([]));
  const [error, setError] = useState('');
  const newest = useRef(request);
  newest.current = request;
  useEffect(() => {
    if (!running) return undefined;
    let inFlight = 0;
    const second = () => {
      const time = Date.now() / 1000;
      inFlight++;
      call('load', newest.current)
        .then((levels) => setSeconds((old) => [...old, { time, levels }].sort((a, b) => a.time - b.time).slice(-MAX_SECONDS)))
        .then(() => setError(''), (failure) => setError(failure.message))
        .finally(() => inFlight--);
    };
    setSeconds([]);
    second();
    const timer = setInterval(() => inFlight < MAX_IN_FLIGHT && second(), 1000);
    return () => clearInterval(timer);
  }, [running]);
  return html`
    <header class="heading">
      <div>
        <h2>All four at once</h2>
        <p class="muted">Reads this key at this member ten times a second with each consistency. It writes nothing.</p>
      </div>
      <button onClick=${() => setRunning(!running)}>${running ? 'Stop the load' : 'Start a steady load'}</button>
    </header>
    <${Notice} text=${error} />
    ${seconds.length > 0 && html`
      <div class="charts">
        ${CHARTS.map(({ title, hint, unit, of }) => {
          const series = seconds[0].levels.map(({ level }, i) => ({ label: level, values: seconds.map(({ levels }) => of(levels[i]) ?? null) }));
          return html`<${Chart} title=${title} hint=${hint} spec=${{ ...timeAxis(seconds), series, unit }} />`;
        })}
      </div>`}`;
}
