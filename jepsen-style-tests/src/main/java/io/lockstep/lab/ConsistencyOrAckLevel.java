package io.lockstep.lab;

import java.util.Arrays;
import java.util.List;

/** A consistency level for reads, or an acknowledgement level for writes, that the lab tries. */
enum ConsistencyOrAckLevel {
    STALE("stale", "stale", true, "whatever the member has"),
    BOUNDED("bounded", "bounded: 500 ms", true, "every write older than 500 ms"),
    SESSION("session", "session", true, "the client's own writes"),
    LINEARIZABLE("linearizable", "linearizable", true, "every acknowledged write"),
    ACCEPTED("accepted", "accepted", false, "the leader has accepted it"),
    QUORUM("quorum", "quorum", false, "a majority has it on disk"),
    ALL("all", "all", false, "every reachable member has applied it");

    static final long BOUND_MILLIS = 500;

    private final String id;
    private final String label;
    private final boolean read;
    private final String meaning;

    ConsistencyOrAckLevel(String id, String label, boolean read, String meaning) {
        this.id = id;
        this.label = label;
        this.read = read;
        this.meaning = meaning;
    }

    static List<ConsistencyOrAckLevel> reads() {
        return Arrays.stream(values()).filter(ConsistencyOrAckLevel::isRead).toList();
    }

    static List<ConsistencyOrAckLevel> writes() {
        return Arrays.stream(values()).filter(level -> !level.isRead()).toList();
    }

    /** Returns the name that is used in keys and in sentences. */
    String id() {
        return id;
    }

    String label() {
        return label;
    }

    boolean isRead() {
        return read;
    }

    /** Describes what a response at this level guarantees. */
    String meaning() {
        return meaning;
    }
}
