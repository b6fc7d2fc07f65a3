package io.lockstep.node.rpc.auth;

/**
 * How callers of this node prove who they are.
 *
 * @param certificateNames whether the common name of a client's certificate counts as its user name
 */
public record AuthenticationMethods(AuthTokenProvider tokens, PasswordHasher passwords, boolean certificateNames) {}
