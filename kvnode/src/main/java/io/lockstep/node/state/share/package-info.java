/**
 * The replicated state of shared prefixes, which several sites write: a row for each key, with its versions and version
 * vector, and a record for each prefix. Start with {@link VersionVectorMerge}; docs/internals/adr/0017-shared-prefixes.md lists
 * where each rule is. The package has no clock, since the time travels in the commands. {@link ShareTable} belongs to
 * the apply thread; {@link ShareReader} reads a view, on any thread.
 */
@NullMarked
package io.lockstep.node.state.share;

import org.jspecify.annotations.NullMarked;
