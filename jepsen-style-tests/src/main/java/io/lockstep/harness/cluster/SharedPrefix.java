package io.lockstep.harness.cluster;

import io.lockstep.proto.share.ConflictRule;
import java.time.Duration;
import java.util.Arrays;

/** The prefixes that two sites share in a test. Each exercises a different code path in the server. */
public enum SharedPrefix {
    /** Tombstones are garbage collected during the run, so a restored site is usually refused. */
    BRIEF("s/brief/", ConflictRule.KEEP, Duration.ofSeconds(2)),
    /** No tombstone is garbage collected, so a restored site must be accepted. */
    LASTING("s/lasting/", ConflictRule.KEEP, Duration.ofDays(1)),
    /** Both deletions and losing versions are dropped during the run. */
    NEWEST("s/newest/", ConflictRule.NEWEST, Duration.ofSeconds(2));

    /** All shared prefixes start with this text. */
    public static final String ALL = "s/";

    private final String text;
    private final ConflictRule rule;
    private final Duration retention;

    SharedPrefix(String text, ConflictRule rule, Duration retention) {
        this.text = text;
        this.rule = rule;
        this.retention = retention;
    }

    public static SharedPrefix of(String key) {
        return Arrays.stream(values())
                .filter(prefix -> key.startsWith(prefix.text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the key " + key + " is not shared"));
    }

    public String text() {
        return text;
    }

    public ConflictRule rule() {
        return rule;
    }

    public Duration retention() {
        return retention;
    }
}
