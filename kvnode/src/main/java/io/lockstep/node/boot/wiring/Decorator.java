package io.lockstep.node.boot.wiring;

import io.lockstep.node.rpc.Views;
import io.lockstep.node.serve.propose.Levels;
import io.lockstep.node.serve.read.RoundQuestion;
import io.lockstep.node.serve.read.Staleness;
import io.lockstep.node.serve.read.StalenessBound;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.BiFunction;

/**
 * Lets the fault tests wrap parts of a node while it starts, so that the server needs no test switches of its own. The
 * server's jar has no implementation; {@link ServiceLoader} finds those of the tests. This is not an API.
 */
public interface Decorator {
    default Levels levels(Levels levels) {
        return levels;
    }

    default RoundQuestion question(RoundQuestion question) {
        return question;
    }

    /** Returns the staleness bound that the node uses. A test's replacement must allow for the same clock drift. */
    default StalenessBound bound(StalenessBound bound, double maxClockDrift) {
        return bound;
    }

    default Staleness staleness(Staleness staleness) {
        return staleness;
    }

    default Views views(Views views) {
        return views;
    }

    /** The decorators of one node. */
    record All(List<Decorator> decorators) {
        static All onClassPath() {
            return new All(ServiceLoader.load(Decorator.class, Decorator.class.getClassLoader()).stream()
                    .map(ServiceLoader.Provider::get)
                    .toList());
        }

        <T> T wrap(T part, BiFunction<Decorator, T, T> method) {
            T wrapped = part;
            for (Decorator decorator : decorators) {
                wrapped = method.apply(decorator, wrapped);
            }
            return wrapped;
        }
    }
}
