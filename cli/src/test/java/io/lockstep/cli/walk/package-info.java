/**
 * The operator's walk: real nodes and the real {@code kv} in one JVM, taken through sequences of an operator's actions
 * while clients write. {@code Walks} chooses the sequences, a {@code Walker} runs one, and {@code Oracles} judges it.
 * One thread owns a walker and all that belongs to it. See docs/internals/operators-walk.md.
 */
package io.lockstep.cli.walk;
