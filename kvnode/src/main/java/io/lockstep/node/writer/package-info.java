/**
 * The replicated table of writers, which remembers the outcomes of numbered writes. Only the apply thread changes it.
 * Other threads see its {@link io.lockstep.node.writer.WriterSummary}.
 */
@NullMarked
package io.lockstep.node.writer;

import org.jspecify.annotations.NullMarked;
