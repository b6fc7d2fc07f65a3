/**
 * Grants many leases, keeps them alive, lets them expire, and checks that none expires early. The command {@code
 * leases} calls it; a pacer sends the renewals.
 */
@NullMarked
package io.lockstep.bench.lease;

import org.jspecify.annotations.NullMarked;
