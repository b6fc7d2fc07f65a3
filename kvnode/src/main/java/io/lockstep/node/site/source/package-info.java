/**
 * Calls to another site, usually the source that this one follows: connections, log-in, watches and the wording of
 * failures. Any thread may call, and no call blocks. Responses arrive on the client event loops.
 */
@NullMarked
package io.lockstep.node.site.source;

import org.jspecify.annotations.NullMarked;
