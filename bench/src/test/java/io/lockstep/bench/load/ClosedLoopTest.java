package io.lockstep.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ClosedLoopTest {
    @Test
    void clients_moreThanConnections_keepToOneEach() {
        assertThat(connectionsTaken(5, 3)).containsExactly(0, 1, 2, 0, 1, 0, 1, 2, 0, 1);
    }

    @Test
    void clients_fewerThanConnections_takeSeveralInTurn() {
        assertThat(connectionsTaken(1, 3)).containsExactly(0, 1);
        assertThat(connectionsTaken(2, 3)).containsExactly(0, 1, 2, 1);
    }

    /** Returns the connections of each client's first two calls, in the order in which the calls start. */
    private static List<Integer> connectionsTaken(int clients, int connections) {
        HeldCaller caller = new HeldCaller(connections);
        LoadSpec spec = new LoadSpec(WorkloadMix.GET, clients, 0, 0, 1, new LoadSpec.KeySpec(10, false, 1), 1);
        new ClosedLoop(caller, OperationSource.of(spec, clients)).start();
        caller.respond();
        return caller.taken;
    }

    /** A caller that completes calls only when the test asks it to. */
    private static final class HeldCaller extends LoadClient {
        private final int connections;
        private final List<Integer> taken = new ArrayList<>();
        private final List<Completion> open = new ArrayList<>();

        HeldCaller(int connections) {
            this.connections = connections;
        }

        void respond() {
            List<Completion> answered = List.copyOf(open);
            open.clear();
            answered.forEach(completion -> completion.done(null, Status.OK));
        }

        @Override
        int connections() {
            return connections;
        }

        @Override
        void start(int connection, Operation operation, Completion completion) {
            taken.add(connection);
            open.add(completion);
        }

        @Override
        public void close() {}
    }
}
