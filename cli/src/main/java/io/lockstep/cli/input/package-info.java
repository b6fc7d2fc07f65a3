/**
 * Reads what a person types and what scripts and files contain: lines, words and JSON objects. It is the only package
 * that imports JLine, and it does not depend on any command. One thread reads; Ctrl-C arrives on a thread of JLine.
 */
@NullMarked
package io.lockstep.cli.input;

import org.jspecify.annotations.NullMarked;
