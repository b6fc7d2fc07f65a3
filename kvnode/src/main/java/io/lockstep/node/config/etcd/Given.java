package io.lockstep.node.config.etcd;

/**
 * The value of a setting as it was given.
 *
 * @param written the name of the flag, variable or line
 * @param place where it stands, for people
 */
public record Given(String value, String written, String place) {
    /** A flag or a variable, whose name is its place. */
    public Given(String value, String written) {
        this(value, written, written);
    }
}
