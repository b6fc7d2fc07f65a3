package io.lockstep.node.age;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A load, and the circumstances under which it runs. */
record Scenario(Load load, Set<With> circumstances) {
    enum With {
        /** History is kept for a day. */
        COMPACTION,
        /** History is kept for ten days, which is longer than a node with {@link #RESTARTS} runs. */
        LATE_COMPACTION,
        /** Each week the members restart, after a stop or a crash in turn. */
        RESTARTS,
        /** The store begins with {@link Load#history}. */
        HISTORY,
        THREE_MEMBERS,
        ARCHIVE,
        STANDBY,
        SHARED_PREFIX
    }

    /** Parses a text such as {@code queue+compaction+restarts}. */
    static Scenario parse(String text) {
        String[] words = text.toUpperCase(Locale.ROOT).split("\\+", -1);
        return new Scenario(
                Load.valueOf(words[0]),
                Stream.of(words).skip(1).map(With::valueOf).collect(Collectors.toSet()));
    }

    boolean has(With circumstance) {
        return circumstances.contains(circumstance);
    }

    /** The setting of automatic compaction; 0 turns it off. */
    int retentionHours() {
        return has(With.COMPACTION) ? 24 : has(With.LATE_COMPACTION) ? 240 : 0;
    }

    /** Returns the first hour whose history must still be there at the given one. */
    int firstKeptHour(int now) {
        int kept = load == Load.KUBERNETES ? 1 : retentionHours();
        return kept == 0 ? 0 : Math.max(0, now - kept);
    }
}
