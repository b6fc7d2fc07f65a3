package io.lockstep.node.config.etcd;

/**
 * The unparsed value of a setting, and where it came from.
 *
 * @param written the name of the flag, variable or line, as it was typed
 * @param place the flag, variable or line number, for messages
 */
public record RawSetting(String value, String written, String place) {
    /** Creates the value of a flag or variable, whose name also says where the value came from. */
    public RawSetting(String value, String written) {
        this(value, written, written);
    }
}
