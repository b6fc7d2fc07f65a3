package io.lockstep.console.consistency;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.ConsistencyConverter;
import io.lockstep.client.Consistency;
import picocli.CommandLine.TypeConversionException;

/** A consistency level of reads, with its name on the page, its value for {@code --consistency}, and its Java code. */
public record ConsistencyLevel(Consistency consistency, String name, String option, String java) {
    public static final ConsistencyLevel LINEARIZABLE =
            new ConsistencyLevel(Consistency.linearizable(), "linearizable", "linearizable", "linearizable()");
    public static final ConsistencyLevel STALE = new ConsistencyLevel(Consistency.stale(), "stale", "stale", "stale()");

    /** Parses a value of {@code --consistency}. */
    public static ConsistencyLevel parse(String option) {
        Consistency consistency;
        try {
            consistency = new ConsistencyConverter().convert(option);
        } catch (TypeConversionException wrong) {
            throw CommandFailed.usage("the consistency \"" + option + "\" " + wrong.getMessage());
        }
        if (consistency instanceof Consistency.AtMost bound) {
            return new ConsistencyLevel(
                    consistency,
                    "bounded",
                    option,
                    "atMost(Duration.ofMillis(" + bound.staleness().toMillis() + "L))");
        }
        if (consistency instanceof Consistency.AtLeast least) {
            return new ConsistencyLevel(consistency, "revision", option, "atLeast(" + least.revision() + "L)");
        }
        return consistency.equals(Consistency.stale()) ? STALE : LINEARIZABLE;
    }
}
