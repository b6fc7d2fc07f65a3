/**
 * Users, roles and permissions: the replicated table, changed only by the apply thread
 * ({@link io.lockstep.node.state.auth.AuthTable}), and the immutable {@link io.lockstep.node.state.auth.Permissions} in every view,
 * which any thread may query. The package has no clock and sees no plain passwords: {@code rpc.auth} hashes them before
 * they reach this package.
 */
@NullMarked
package io.lockstep.node.state.auth;

import org.jspecify.annotations.NullMarked;
