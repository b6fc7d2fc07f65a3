/**
 * Changes of this site's role: following, a planned switch, a promotion, and stepping down for another leading site.
 * Each class asks the other site, lets {@code site.rules} decide, and proposes the result. Operators' requests and the
 * node's clock start the work, which continues on event loops.
 */
@NullMarked
package io.lockstep.node.site.role;

import org.jspecify.annotations.NullMarked;
