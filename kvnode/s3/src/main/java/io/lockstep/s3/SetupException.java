package io.lockstep.s3;

/** A setting or a source of credentials is unusable. It is unchecked, so that its one-line message passes through the SDK. */
final class SetupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    SetupException(String message) {
        super(message);
    }
}
