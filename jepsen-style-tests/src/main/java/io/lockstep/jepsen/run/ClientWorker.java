package io.lockstep.jepsen.run;

import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.client.CallException;
import io.lockstep.jepsen.client.ClientAdapter;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.HistoryRecorder;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.workload.Workload;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * One client thread. It takes one action at a time from the workload, sends it to a node, and records the outcome. Most
 * threads use a single node; a session picks a random node for each request.
 */
final class ClientWorker implements Runnable {

    /**
     * @param thread this thread's number, from 0
     * @param threads the number of threads, including the final readers. After an unknown outcome the process number
     *     rises by this much, so it stays unique
     * @param meanPauseMicros the mean pause between two operations
     * @param session whether this thread is a session, which keeps one process number throughout
     */
    record Settings(
            int thread, int threads, long seed, long meanPauseMicros, boolean staleAsLinearizable, boolean session) {}

    /** A node, and how to reach it. */
    record Target(int node, ClientAdapter adapter) {}

    /** The pause after a refused connection. Without it, calls to a dead node would flood the history. */
    private static final int UNREACHABLE_PAUSE_MILLIS = 200;

    private final Settings settings;
    private final List<Target> targets;
    private final Workload workload;
    private final HistoryRecorder recorder;
    private final BooleanSupplier keepGoing;
    private int process;

    ClientWorker(
            Settings settings,
            List<Target> targets,
            Workload workload,
            HistoryRecorder recorder,
            BooleanSupplier keepGoing) {
        this.settings = settings;
        this.targets = List.copyOf(targets);
        this.workload = workload;
        this.recorder = recorder;
        this.keepGoing = keepGoing;
        this.process = settings.thread();
    }

    @Override
    public void run() {
        SplittableRandom random = new SplittableRandom(settings.seed() * 31 + settings.thread());
        int hurried = 0;
        while (keepGoing.getAsBoolean()) {
            if (workload.isUnderWay(settings.thread())) {
                hurried++;
            } else {
                Wait.millis((1 + hurried) * random.nextLong(1 + 2 * settings.meanPauseMicros()) / 1_000);
                hurried = 0;
            }
            Action action = workload.next(settings.thread(), random);
            Target target = targets.get(targets.size() == 1 ? 0 : random.nextInt(targets.size()));
            workload.ended(settings.thread(), perform(action, target));
        }
    }

    /** Returns the operation as it was recorded. */
    Operation perform(Action action, Target target) {
        Action sent = settings.staleAsLinearizable() && !settings.session() ? stale(action) : action;
        int index = recorder.begin(process, target.node(), action);
        long invokedNanos = System.nanoTime();
        Operation operation;
        try {
            var response = target.adapter().perform(sent, NodeClient.DEFAULT_DEADLINE_MILLIS);
            operation = new Operation(
                    index, process, target.node(), action, invokedNanos, System.nanoTime(), Outcome.OK, response, null);
        } catch (CallException e) {
            operation = new Operation(
                    index,
                    process,
                    target.node(),
                    action,
                    invokedNanos,
                    System.nanoTime(),
                    e.outcome(),
                    null,
                    e.getMessage());
            if (e.outcome() == Outcome.UNKNOWN && !settings.session()) {
                process += settings.threads();
            }
            if (e.neverConnected()) {
                Wait.millis(UNREACHABLE_PAUSE_MILLIS);
            }
        }
        recorder.add(operation);
        return operation;
    }

    private static Action stale(Action action) {
        if (action instanceof Action.Read read) {
            return new Action.Read(read.key(), Consistency.STALE);
        }
        return action instanceof Action.Scan scan ? new Action.Scan(scan.key(), Consistency.STALE) : action;
    }
}
