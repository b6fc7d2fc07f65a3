package io.lockstep.node.state.auth;

/**
 * The authenticated user who sent a request.
 *
 * @param user the user's name, or empty for an anonymous request
 * @param authRevision the auth revision at which the user was authenticated; 0 for an anonymous request
 */
public record Principal(String user, long authRevision) {
    public static final Principal ANONYMOUS = new Principal("", 0);
}
