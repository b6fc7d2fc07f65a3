package io.lockstep.jepsen.check;

/**
 * A time span that the report draws to illustrate a problem. Times are {@link System#nanoTime}.
 *
 * @param lane the name of the row in the chart; spans with the same name share a row
 * @param words the label of the span
 */
public record ChartInterval(String lane, String words, long fromNanos, long toNanos) {}
