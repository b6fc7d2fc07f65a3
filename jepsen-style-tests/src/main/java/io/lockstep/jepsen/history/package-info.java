/**
 * The history of a run: the operations that clients sent, and the responses that they got. The values are immutable, and
 * only {@link io.lockstep.jepsen.history.HistoryRecorder} is shared between threads. Workloads and checkers use this package,
 * which knows neither.
 */
@NullMarked
package io.lockstep.jepsen.history;

import org.jspecify.annotations.NullMarked;
