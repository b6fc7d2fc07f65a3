package io.lockstep.node.boot.wiring;

import io.lockstep.node.serve.propose.FeatureLevelGate;
import io.lockstep.node.serve.read.ReadPositionQuery;
import io.lockstep.node.serve.read.StalenessBound;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.BiFunction;

/**
 * Lets the fault tests wrap parts of a node while it starts, so that the server needs no test switches of its own. The
 * server's jar has no implementation; {@link ServiceLoader} finds those of the tests. This is not an API.
 */
public interface FaultInjectionDecorator {
    default FeatureLevelGate levels(FeatureLevelGate levels) {
        return levels;
    }

    default ReadPositionQuery query(ReadPositionQuery query) {
        return query;
    }

    /** Returns the staleness bound that the node uses. A test's replacement must allow for the same clock drift. */
    default StalenessBound bound(StalenessBound bound, double maxClockDrift) {
        return bound;
    }

    default StalenessProvider staleness(StalenessProvider staleness) {
        return staleness;
    }

    default ReadViewProvider views(ReadViewProvider views) {
        return views;
    }

    /** The decorators of one node. */
    record All(List<FaultInjectionDecorator> decorators) {
        static All onClassPath() {
            return new All(
                    ServiceLoader.load(FaultInjectionDecorator.class, FaultInjectionDecorator.class.getClassLoader())
                            .stream()
                            .map(ServiceLoader.Provider::get)
                            .toList());
        }

        <T> T wrap(T part, BiFunction<FaultInjectionDecorator, T, T> method) {
            T wrapped = part;
            for (FaultInjectionDecorator decorator : decorators) {
                wrapped = method.apply(decorator, wrapped);
            }
            return wrapped;
        }
    }
}
