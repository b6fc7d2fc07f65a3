/**
 * The replicated deduplication table, which stores the outcomes of each writer's newest numbered writes. Only the apply
 * thread changes it. Other threads see its {@link io.lockstep.node.state.writer.DeduplicationSummary}.
 */
@NullMarked
package io.lockstep.node.state.writer;

import org.jspecify.annotations.NullMarked;
