package io.lockstep.node.serve.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.Seeds;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two sites that take over from each other, and a member of the first that lags. After each step: nobody has read keys that lack a write
 * which either site had acknowledged when the read arrived (S3), no proof claims such a state (S4), and reads of what concerns the cluster
 * alone end whatever the other site does.
 */
class ReadsAcrossSitesSimulationTest {
    private static final int STEPS = 20_000;

    /** An entry of this site's log. */
    private record Entry(long revision, SiteRecord site) {}

    /** @param acknowledged the newest revision that a client may have seen when the read arrived */
    private record Arrived(WaitingRead read, long acknowledged, long committed) {}

    /** @param response null: the other site does not lead */
    private record Question(ReadRound.Asking round, ReadPosition response) {}

    private Random random = new Random();
    private final SimulatedReads reads = new SimulatedReads();
    private final List<Entry> log = new ArrayList<>(List.of(new Entry(1, SiteRecord.getDefaultInstance())));
    private final List<Arrived> open = new ArrayList<>();
    private final List<Question> questions = new ArrayList<>();
    private final Map<StalenessBound.Timestamp, Long> acknowledgedAt = new HashMap<>();
    /** Of the other site, and whether that one leads. */
    private long otherRevision = 1;

    private boolean otherLeads;
    private int asked;
    private int checked;
    private int answered;
    private int answeredAtStandby;

    /** Whether all rounds are long, so that they overlap. */
    private boolean far;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.scaled(8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomSteps_noReadMissesWhatEitherSiteAcknowledged(long seed) {
        random = new Random(seed);
        far = seed % 2 == 0;
        for (int step = 0; step < STEPS; step++) {
            step();
            noteQuestions();
            open.removeIf(this::isOver);
            for (; checked < reads.proven.size(); checked++) {
                assertThat(reads.here.revision())
                        .as("proven to hold what was acknowledged at a moment")
                        .isGreaterThanOrEqualTo(acknowledgedAt.get(reads.proven.get(checked)));
            }
        }
        assertThat(List.of(answered, answeredAtStandby, checked)).allMatch(count -> count > 50);
    }

    private Entry last() {
        return log.get(log.size() - 1);
    }

    private boolean leads() {
        return last().site.getRole() == Role.LEADS;
    }

    private long acknowledged() {
        return Math.max(otherRevision, last().revision);
    }

    private void step() {
        switch (random.nextInt(14)) {
            case 0, 1 -> arrive();
            case 2, 3 -> write();
            case 4, 5 -> follow();
            case 6, 7, 8 -> apply();
            case 9, 10, 11 -> {
                reads.pass(far ? 20 : 0);
                respond();
            }
            case 12 -> reads.pass(20);
            default -> takeOver();
        }
    }

    private void arrive() {
        long wanted = random.nextInt(4) == 0 ? WaitingRead.OF_CLUSTER : WaitingRead.NEWEST;
        // Noted first: the round may begin and end within the call.
        long acknowledged = acknowledged();
        open.add(new Arrived(reads.read(wanted, 100 + random.nextInt(7_000)), acknowledged, log.size()));
    }

    private void write() {
        if (otherLeads) {
            otherRevision++;
        } else if (leads()) {
            log.add(new Entry(last().revision + 1, last().site));
        }
    }

    /** The site that does not lead gets one more revision of the other one. */
    private void follow() {
        if (leads()) {
            otherRevision = Math.min(otherRevision + 1, last().revision);
        } else if (last().revision < otherRevision) {
            log.add(new Entry(last().revision + 1, last().site));
        }
    }

    /** A planned switch, in two steps: one site yields, and the other one leads once it has everything. */
    private void takeOver() {
        if (random.nextInt(4) != 0) {
            return;
        }
        if (leads()) {
            changeRecord(Role.FOLLOWS);
            if (random.nextBoolean()) { // the switch is over before this member hears of it
                otherLeads = true;
                otherRevision = last().revision + 1;
            }
        } else if (otherLeads) {
            otherLeads = random.nextBoolean();
        } else if (otherRevision < last().revision) {
            otherRevision = last().revision;
        } else if (otherRevision == last().revision) {
            otherLeads = random.nextBoolean();
            if (!otherLeads) {
                changeRecord(Role.LEADS);
            }
        }
    }

    private void changeRecord(Role role) {
        SiteRecord changed = SiteRecord.newBuilder()
                .setRole(role)
                .setEpoch(last().site.getEpoch() + 1)
                .build();
        log.add(new Entry(last().revision, changed));
    }

    /** This member is at most 20 entries behind, and applies one or all of them. */
    private void apply() {
        boolean all = random.nextInt(10) == 0;
        while (reads.here.appliedIndex() < log.size() && (all || reads.here.appliedIndex() < log.size() - 20)) {
            applyNext();
        }
        if (reads.here.appliedIndex() < log.size()) {
            applyNext();
        }
    }

    private void applyNext() {
        int index = (int) reads.here.appliedIndex();
        Entry entry = log.get(index);
        if (index > 0 && !entry.site.equals(log.get(index - 1).site)) {
            reads.changeSite(entry.site);
            noteQuestions();
        }
        reads.publish(index + 1, entry.revision);
    }

    /** What each question gets is decided when it is asked; the response may come at any later time. */
    private void noteQuestions() {
        for (; asked < reads.begun.size(); asked++) {
            ReadRound.Asking round = reads.begun.get(asked);
            acknowledgedAt.put(round.begun, acknowledged());
            questions.add(new Question(round, new ReadPosition(log.size(), 0)));
            if (round.ofSource() != null) {
                questions.add(new Question(
                        round.ofSource(), otherLeads ? new ReadPosition(log.size(), otherRevision) : null));
            }
        }
    }

    private void respond() {
        if (questions.isEmpty()) {
            return;
        }
        Question question = questions.remove(random.nextInt(Math.min(questions.size(), 3)));
        boolean isIndexOpen = questions.stream().anyMatch(other -> other.round.ofSource() == question.round);
        if (isIndexOpen) {
            questions.add(question); // its response counts once the index is known
        } else if (question.response == null || random.nextInt(10) == 0) {
            reads.fail(question.round);
        } else {
            reads.answer(question.round, question.response);
        }
    }

    private boolean isOver(Arrived arrived) {
        WaitingRead read = arrived.read;
        if (!read.hasEnded()) {
            assertThat(reads.nowNanos - read.deadlineNanos).isNegative();
            return false;
        }
        KvError refusal = SimulatedReads.refusal(read);
        if (refusal != null) {
            assertThat(refusal).isIn(KvError.SOURCE_UNREACHABLE, KvError.TIMEOUT, KvError.TOO_MANY_REQUESTS);
            return true;
        }
        answered++;
        assertThat(reads.here.appliedIndex()).isGreaterThanOrEqualTo(arrived.committed);
        if (read.isOfKeys()) {
            answeredAtStandby += leads() ? 0 : 1;
            assertThat(reads.here.revision())
                    .as("reads what was acknowledged when it arrived")
                    .isGreaterThanOrEqualTo(arrived.acknowledged);
        }
        return true;
    }
}
