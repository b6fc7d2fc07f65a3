/**
 * Establishes who a caller is, by password, token or certificate. {@code rpc.access} decides what that user may do,
 * and {@code PermissionMonitor} makes it decide again when users or roles change. Any thread may call, and only the
 * password threads block. Called by the other packages of {@code rpc}, and by the apply thread when it applies a log-in.
 */
@NullMarked
package io.lockstep.node.rpc.auth;

import org.jspecify.annotations.NullMarked;
