package io.lockstep.node.site;

/**
 * Thrown if the source can't be followed or copied. The message tells the operator why. It is empty if nothing is wrong,
 * and the attempt only has to start again.
 */
final class FollowException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FollowException(String message) {
        super(message, null, false, false);
    }
}
