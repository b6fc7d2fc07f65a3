package io.lockstep.cli.walk;

import java.util.List;
import java.util.Locale;

/** What runs when a walk begins. Its text is such as "standby" or "both+users+lease". */
record Setup(Shape shape, boolean users, boolean lease, boolean archive) {
    enum Shape {
        /** One cluster of the members a, b and c. */
        CLUSTER,
        /** One cluster of five members. */
        FIVE,
        /** Site b follows site a. */
        STANDBY,
        /** Sites b and c follow site a. */
        STANDBYS,
        /** Sites a and b share a prefix. */
        SHARED,
        /** Sites a and b share a prefix, and c follows a. */
        BOTH
    }

    static Setup parse(String text) {
        List<String> parts = List.of(text.strip().split("\\+"));
        if (!List.of("users", "lease", "archive").containsAll(parts.subList(1, parts.size()))) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is no set-up: only +users, +lease and +archive can be added");
        }
        Shape shape = Shape.valueOf(parts.get(0).toUpperCase(Locale.ROOT));
        return new Setup(shape, parts.contains("users"), parts.contains("lease"), parts.contains("archive"));
    }

    List<String> names() {
        return switch (shape) {
            case STANDBY, SHARED -> List.of("a", "b");
            case CLUSTER, STANDBYS, BOTH -> List.of("a", "b", "c");
            case FIVE -> List.of("a", "b", "c", "d", "e");
        };
    }

    /** The machines at which a pair may begin. The others are the mirror image of one of these. */
    List<String> distinctNames() {
        return switch (shape) {
            case SHARED -> List.of("a");
            case CLUSTER, FIVE, STANDBY, STANDBYS -> List.of("a", "b");
            case BOTH -> names();
        };
    }

    List<String> standbys() {
        return switch (shape) {
            case CLUSTER, FIVE, SHARED -> List.of();
            case STANDBY -> List.of("b");
            case STANDBYS -> List.of("b", "c");
            case BOTH -> List.of("c");
        };
    }

    boolean isCluster() {
        return shape == Shape.CLUSTER || shape == Shape.FIVE;
    }

    boolean shares() {
        return shape == Shape.SHARED || shape == Shape.BOTH;
    }

    /** Whether this machine is a, a member of its cluster, or one of its standbys. */
    boolean belongsToA(String name) {
        return !(shares() && name.equals("b"));
    }

    @Override
    public String toString() {
        return shape.name().toLowerCase(Locale.ROOT)
                + (users ? "+users" : "")
                + (lease ? "+lease" : "")
                + (archive ? "+archive" : "");
    }
}
