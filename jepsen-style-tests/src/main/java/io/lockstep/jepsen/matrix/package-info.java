/**
 * Series of tests: which tests they contain, and their results and totals. Each result is appended to a file, so a long
 * series can be run in pieces. The caller's thread runs everything.
 */
@NullMarked
package io.lockstep.jepsen.matrix;

import org.jspecify.annotations.NullMarked;
