package io.lockstep.node.base.admission;

import org.jspecify.annotations.Nullable;

/** Why a member ends a client's call, stream or connection, in the words of its log. The names are labels of a metric. */
public enum DropReason {
    NO_PROTOCOL("it began neither HTTP nor gRPC"),
    PROTOCOL_ERROR("it broke the protocol, or reset too many calls"),
    SLOW_REQUEST("its request did not arrive in time"),
    INCOMPLETE_FRAME(
            "it was in the middle of a request, and others need the memory",
            "raise the memory limit, or spread the clients over more members"),
    SEND_BUFFERS(
            "it read too slowly, and the send buffers of all sockets are at their limit",
            "raise the memory limit, or spread the clients over more members"),
    EXPIRED_CALLS("its calls expire before this member can read them", "send fewer, or give the member more CPU time"),
    UNREAD_RESPONSE("it did not read its answer"),
    UNREAD_STREAM("it did not read its stream"),
    UNREAD_EVENTS("it did not read its events, and others need the memory"),
    JSON_MEMORY("it made no progress, and others need the memory"),
    UNUSED_STREAM("it never used its stream, and others need the space"),
    UNTRUSTED_KEYS("this member's keys are corrupt or superseded"),
    NO_LEADER("its stream requires a leader, and this member has none");

    final String text;

    /** What the operator can do; null if the drop does not show that the member lacks a resource. */
    final @Nullable String remedy;

    DropReason(String text) {
        this(text, null);
    }

    DropReason(String text, @Nullable String remedy) {
        this.text = text;
        this.remedy = remedy;
    }
}
