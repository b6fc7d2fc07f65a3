/**
 * Renders charts as SVG and pages as HTML, for screen and print, without scripts or external files. The lab, the fault
 * tests and the benchmarks call it from any thread.
 */
@NullMarked
package io.lockstep.lab.chart;

import org.jspecify.annotations.NullMarked;
