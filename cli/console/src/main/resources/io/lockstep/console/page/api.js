// Calls to the console's process, and hooks that make them.
import { useEffect, useRef, useState } from './preact.js';

/** Moves the token from the address into this origin's storage, so that copied addresses don't carry it. */
export function takeToken() {
  const given = /^#token=(\w+)/.exec(location.hash);
  if (given) {
    localStorage.setItem('token', given[1]);
    history.replaceState(null, '', '/');
  }
  return Boolean(given);
}

takeToken();
const token = localStorage.getItem('token');

/**
 * Makes a call. It rejects with the line to show.
 * @template {keyof Results} N
 * @param {N} name
 * @param {object} fields
 * @returns {Promise<Results[N]>}
 */
export async function call(name, fields) {
  const request = { method: 'POST', headers: { Authorization: `Bearer ${token}` }, body: JSON.stringify(fields) };
  const response = await fetch(`api/${name}`, request).catch(() => {
    throw new Error('the console does not answer: if kv has ended, start it again and open its new link');
  });
  const body = await response.json();
  if (!response.ok) throw new Error(body.error);
  return body;
}

/** @param {unknown} failure */
const reason = (failure) => (failure instanceof Error ? failure.message : String(failure));

/**
 * Repeats a task until the component goes or its identity changes, and returns the error of the last attempt.
 * @param {string} identity
 * @param {number} pauseMillis Infinity repeats the task only after a failure
 * @param {(isCurrent: () => boolean) => Promise<unknown>} task
 */
export function useRepeated(identity, pauseMillis, task) {
  const [failed, setFailed] = useState({ identity, error: '' });
  useEffect(() => {
    let current = true;
    const attempt = async () => {
      if (!current) return;
      const error = await task(() => current).then(() => '', reason);
      if (current) setFailed((old) => (old.error || error ? { identity, error } : old));
      if (error || Number.isFinite(pauseMillis)) setTimeout(attempt, error ? 2000 : pauseMillis);
    };
    attempt();
    return () => {
      current = false;
    };
  }, [identity]);
  return failed.identity === identity ? failed.error : '';
}

/**
 * Loads a result, and loads it again after each pause. It never returns the result for other fields.
 * @template {keyof Results} N
 * @param {N} name
 * @param {object} fields
 */
export function useResult(name, fields, pauseMillis = Infinity) {
  const question = JSON.stringify([name, fields]);
  const [loaded, setLoaded] = useState(/** @type {{question: string, result: Results[N], at: number} | null} */ (null));
  const [reloads, setReloads] = useState(0);
  const error = useRepeated(question + reloads, pauseMillis, async (isCurrent) => {
    const result = await call(name, fields);
    if (isCurrent()) setLoaded({ question, result, at: performance.now() });
  });
  const own = loaded?.question === question ? loaded : null;
  return { result: own?.result, at: own?.at ?? 0, error, reload: () => setReloads((count) => count + 1) };
}

/** Runs what a button starts, one task at a time, and keeps its error. */
export function useAction() {
  const [state, setState] = useState({ busy: false, error: '' });
  const running = useRef(false);
  /** @param {() => Promise<unknown>} task */
  const run = async (task) => {
    if (running.current) return;
    running.current = true;
    setState({ busy: true, error: '' });
    const error = await task().then(() => '', reason);
    running.current = false;
    setState({ busy: false, error });
  };
  return { ...state, run, clearError: () => setState((old) => ({ ...old, error: '' })) };
}
