package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.lockstep.api.AlarmRequest;

/** The permission that a method requires of its caller while auth is enabled. */
public enum AccessRule {
    /** Anyone may call the method. This rule is for logging in, for the auth status, and for health checks. */
    OPEN,
    /** The caller must be an authenticated user. */
    USER,
    /**
     * The caller must have permission for the keys that the request touches. Reads are checked against the view, and
     * writes when they are applied.
     */
    KEYS,
    /** The caller must be root, be the user that the request asks about, or have the role that it asks about. */
    SELF,
    /** The caller must have the role root. */
    ROOT;

    /** Returns the rule for this request. That is the method's own rule, except that any user may list alarms. */
    public AccessRule forRequest(Message request) {
        boolean listsAlarms =
                request instanceof AlarmRequest alarm && alarm.getAction() == AlarmRequest.AlarmAction.GET;
        return listsAlarms ? USER : this;
    }

    /** Whether the rule checks only who the caller is, so that it can be enforced before the request is served. */
    public boolean needsOnlyCaller() {
        return this == USER || this == ROOT;
    }
}
