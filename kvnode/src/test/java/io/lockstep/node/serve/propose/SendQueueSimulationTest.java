package io.lockstep.node.serve.propose;

import static io.lockstep.node.serve.propose.QueueDriver.HERE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.propose.PendingCall.Attempt;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.forward.ForwardResponse;
import io.lockstep.proto.forward.ForwardResponse.Outcome;
import io.lockstep.proto.log.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random calls, leaders, refusals, lost responses and lost logs, on simulated time. At each step: no command can be executed twice, the
 * window holds, and a caller's accepted writes keep their order. In the end every call has ended, with a true outcome.
 */
class SendQueueSimulationTest {
    private static final int STEPS = 1_500;
    private static final int MAX_ENTRIES = 6;
    private static final int MAX_VALUE_BYTES = 40 << 10;
    private static final long OTHERS = 1_000_000;

    /** An entry in the leader's log, or a request on its way to the leader. Empty: the announcement of a term. */
    private static final class Entry {
        final ProposalBatch batch;
        final long term;
        final List<Long> commands;
        /** Whether the queue still counts it as in flight. */
        boolean awaited = true;

        Entry(ProposalBatch batch, long term) {
            this.batch = batch;
            this.term = term;
            this.commands = batch == null ? List.of() : QueueDriver.commands(batch);
        }
    }

    private final QueueDriver driver = new QueueDriver(QueueDriver.limits(Duration.ofMillis(500), MAX_ENTRIES));
    private final List<PendingCall> calls = new ArrayList<>();
    private final List<ForwardedCommands> forwarded = new ArrayList<>();
    private final List<Entry> requests = new ArrayList<>();
    private final List<Entry> log = new ArrayList<>();
    private final List<Entry> awaited = new ArrayList<>();
    private final Set<Long> executed = new HashSet<>();
    private final Set<Long> acceptedWrites = new HashSet<>();
    private PendingCall lastAccepted;
    private long newestAcceptedExecuted;
    private long term = 1;
    private long leaderOfTerm = HERE;
    private long appliedTerm;
    private Random random;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.scaled(100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void anyFaults_everyCommandEndsOnceAndTruthfully(long seed) {
        random = new Random(seed);
        for (int i = 0; i < STEPS; i++) {
            step();
            checkWindow();
        }
        settle();
        calls.forEach(this::checkOutcome);
        forwarded.forEach(this::checkResponse);
        assertThat(executed).as("something happened").hasSizeGreaterThan(50);
    }

    private void step() {
        switch (random.nextInt(16)) {
            case 0, 1, 2 -> calls.add(driver.put(random.nextInt(2_000), random.nextInt(MAX_VALUE_BYTES), false));
            case 3 -> writeAccepted();
            case 4 -> forward();
            case 5, 6, 7, 8 -> send();
            case 9 -> deliver();
            case 10, 11, 12 -> commit();
            case 13 -> driver.pass(random.nextInt(60));
            case 14 -> loseResponse();
            default -> rare();
        }
    }

    private void rare() {
        switch (random.nextInt(4)) {
            case 0 -> driver.leads(0, term);
            case 1 -> driver.leads(driver.leader.leaderId() == 0 ? leaderOfTerm : driver.leader.leaderId(), term);
            case 2 -> elect();
            default -> endOverdue();
        }
    }

    /** One caller that waits until each of its writes is accepted, or has failed, before it sends the next. */
    private void writeAccepted() {
        if (lastAccepted == null || lastAccepted.caller.accepted().isDone() || lastAccepted.result.isDone()) {
            if (lastAccepted != null && !lastAccepted.caller.accepted().isDone()) {
                acceptedWrites.remove(lastAccepted.counter);
            }
            lastAccepted = driver.put(random.nextInt(2_000), random.nextInt(100), true);
            acceptedWrites.add(lastAccepted.counter);
            calls.add(lastAccepted);
        }
    }

    /** A follower's command, which may name a term that is over. */
    private void forward() {
        ForwardRequest.Builder request = ForwardRequest.newBuilder()
                .setTerm(term - random.nextInt(2))
                .setPatienceMillis(random.nextInt(2_000))
                .setAnswerWhenTaken(random.nextBoolean());
        forwarded.add(driver.forwarded(request, OTHERS + forwarded.size()));
    }

    private void send() {
        boolean leads = driver.leader.self();
        for (ProposalBatch batch : driver.next()) {
            Entry entry = new Entry(batch, batch.attempt.term);
            assertThat(mayYetBeExecuted()).as("sent a second time").noneMatch(entry.commands::contains);
            assertThat(entry.commands).doesNotHaveDuplicates().noneMatch(executed::contains);
            if (!entry.commands.isEmpty()) {
                awaited.add(entry);
            }
            if (!leads) {
                requests.add(entry);
            } else if (entry.term != term || leaderOfTerm != HERE || random.nextInt(8) == 0) {
                refuse(entry);
            } else {
                log.add(entry);
            }
            if (leads) {
                batch.accept();
            }
        }
    }

    /** What is in the log of the leader, or on its way there. A request of an older term is refused when it arrives. */
    private List<Long> mayYetBeExecuted() {
        List<Long> commands = new ArrayList<>();
        log.forEach(entry -> commands.addAll(entry.commands));
        requests.stream().filter(entry -> entry.term == term).forEach(entry -> commands.addAll(entry.commands));
        return commands;
    }

    private void refuse(Entry entry) {
        if (entry.awaited) {
            entry.awaited = false;
            awaited.remove(entry);
            KvError why = random.nextBoolean() ? KvError.TOO_MANY_REQUESTS : KvError.LEADER_CHANGED;
            KvException failure = new KvException.Failed(why);
            driver.queue.failed(entry.batch, failure, driver.nowNanos);
            entry.batch.answerFollowers(ForwardedCommands.encode(failure));
        }
    }

    /** A request reaches the leader. */
    private void deliver() {
        if (requests.isEmpty()) {
            return;
        }
        Entry entry = requests.remove(random.nextInt(requests.size()));
        if (entry.term != term || random.nextInt(4) == 0) {
            refuse(entry);
            return;
        }
        log.add(entry);
        if (entry.awaited && entry.batch.proposals().get(0).isAnsweredWhenAccepted()) {
            entry.batch.accept();
            leaveOpen(entry);
        }
    }

    /** The connection breaks, or the log gives no response. */
    private void loseResponse() {
        if (!awaited.isEmpty()) {
            loseResponse(awaited.get(random.nextInt(awaited.size())));
        }
    }

    private void loseResponse(Entry entry) {
        leaveOpen(entry);
        entry.batch.answerFollowers(ForwardedCommands.encode(new KvException.Unknown(KvError.LEADER_CHANGED)));
    }

    private void leaveOpen(Entry entry) {
        entry.awaited = false;
        awaited.remove(entry);
        driver.queue.leftOpen(entry.batch.inFlight(), driver.nowNanos);
    }

    /** The oldest entry of the log is committed, and applied here. */
    private void commit() {
        if (log.isEmpty()) {
            return;
        }
        Entry entry = log.remove(0);
        if (entry.batch != null && entry.awaited) {
            entry.awaited = false;
            awaited.remove(entry);
            driver.queue.committed(entry.batch.inFlight(), driver.nowNanos);
            entry.batch.answerFollowers(ForwardedCommands.COMMITTED);
        }
        for (long counter : entry.commands) {
            assertThat(executed.add(counter)).as("executed once").isTrue();
            if (acceptedWrites.contains(counter)) {
                assertThat(counter).as("in the order of its caller").isGreaterThan(newestAcceptedExecuted);
                newestAcceptedExecuted = counter;
            }
            if (counter < OTHERS) {
                calls.get((int) counter - 1).result.complete(result(counter, entry.term));
            }
        }
        if (entry.term > appliedTerm) {
            appliedTerm = entry.term;
            for (PendingCall call : calls) {
                Attempt attempt = call.attempt();
                if (attempt != null && attempt.term < appliedTerm && !call.result.isDone()) {
                    if (call.returnToQueue(attempt)) {
                        driver.queue.add(call);
                    }
                }
            }
        }
    }

    private static CommandResult result(long counter, long term) {
        return new CommandResult(counter, counter, term, Command.getDefaultInstance(), null, () -> {});
    }

    /** The next leader's log may lack the newest entries. Nobody answers for the older ones any more. */
    private void elect() {
        log.subList(random.nextInt(log.size() + 1), log.size()).clear();
        term++;
        leaderOfTerm = HERE + random.nextInt(2);
        driver.leads(leaderOfTerm, term);
        if (leaderOfTerm != HERE) {
            log.add(new Entry(null, term));
        }
        List.copyOf(awaited).stream().filter(entry -> random.nextBoolean()).forEach(this::loseResponse);
    }

    /** As the node's clock does. */
    private void endOverdue() {
        for (PendingCall call : calls) {
            if (!call.result.isDone() && !call.isAccepted() && driver.nowNanos - call.deadlineNanos >= 0) {
                call.end(KvError.TIMEOUT, KvError.TIMEOUT);
            }
        }
    }

    private void checkWindow() {
        List<Entry> counted =
                awaited.stream().filter(entry -> entry.term == term).toList();
        // A follower may split what leaves at a time in two.
        assertThat(counted).hasSizeLessThanOrEqualTo(MAX_ENTRIES + 1);
        long bytes = counted.stream()
                .mapToLong(entry -> entry.batch.inFlight().bytes())
                .sum();
        assertThat(bytes).isLessThan(SendWindow.FIRST_BYTES + SendWindow.FIRST_BYTES / 4 + MAX_VALUE_BYTES);
    }

    /** A leader stays, and all that can be decided is. */
    private void settle() {
        elect();
        List.copyOf(awaited).forEach(this::loseResponse);
        driver.leads(HERE, term);
        leaderOfTerm = HERE;
        log.removeIf(entry -> entry.batch == null && entry.term == term);
        for (int i = 0; i < 2_000; i++) {
            driver.pass(5);
            send();
            deliver();
            commit();
            endOverdue();
        }
    }

    private void checkOutcome(PendingCall call) {
        assertThat(call.result).as("command %s", call.counter).isDone();
        boolean happened = executed.contains(call.counter);
        if (!call.result.isCompletedExceptionally()) {
            assertThat(happened).isTrue();
        } else if (call.result.handle((result, failure) -> failure).join() instanceof KvException.Failed) {
            assertThat(happened).as("failed means that it did not happen").isFalse();
        }
    }

    private void checkResponse(ForwardedCommands commands) {
        assertThat(commands.response).isCompleted();
        ForwardResponse response;
        try {
            response = ForwardResponse.parseFrom(commands.response.join());
        } catch (com.google.protobuf.InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
        boolean happened = executed.contains(OTHERS + forwarded.indexOf(commands));
        if (response.getOutcome() == Outcome.COMMITTED) {
            assertThat(happened).isTrue();
        } else if (response.getOutcome() == Outcome.FAILED) {
            assertThat(happened).isFalse();
        }
    }
}
