package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.Head;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Version;
import io.lockstep.proto.share.VersionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PullLinkStateMachineTest {
    private static final LinkFailure SILENT = new LinkFailure(LinkFailure.Kind.PASSING, "no answer");
    private static final LinkFailure REFUSED = new LinkFailure(LinkFailure.Kind.REFUSED, "refused");

    private final Share.Builder share = Share.newBuilder()
            .setPrefix(ByteString.copyFromUtf8("p/"))
            .setSite("a")
            .setOrigin(1);
    private final Peer.Builder peer = Peer.newBuilder()
            .setSite("b")
            .setClusterId(9)
            .setOrigin(2)
            .setPosition(10)
            .setCaughtUp(10);
    private final LinkHealth health = new LinkHealth(0);
    private final PullLinkStateMachine stateMachine = new PullLinkStateMachine(record(), peer.build(), health, 0);

    private long millis;

    private Share record() {
        return share.clone().addPeers(peer).build();
    }

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void publish() {
        stateMachine.onRecord(record(), peer.build(), nanos());
    }

    private Optional<PullRequest> pull() {
        long sentMillis = millis;
        return stateMachine.nextPull(nanos(), () -> millis - sentMillis);
    }

    private long pulledPosition() {
        return pull().orElseThrow().getKnown().getPosition();
    }

    private Page.Builder page(long after, long upTo, boolean complete) {
        return Page.newBuilder()
                .setPrefix(share.getPrefix())
                .setSite("b")
                .setClusterId(9)
                .setOrigin(2)
                .setAfter(after)
                .setUpTo(upTo)
                .setComplete(complete)
                .setHead(Head.newBuilder().setSequence(upTo))
                .setReceiver(Peer.newBuilder().setSite("a").setOrigin(1));
    }

    /** Returns the page that the core wants proposed after this response. */
    private Optional<Page> answer(Page.Builder page) {
        stateMachine.onPage(page.build(), nanos());
        return stateMachine.nextMerge(nanos(), millis);
    }

    private void merge(long upTo) {
        peer.setPosition(upTo);
        publish();
        stateMachine.onMerged();
    }

    private void rest() {
        assertThat(pull()).isPresent();
        assertThat(answer(page(10, 10, true))).isEmpty();
        millis += 1_000;
    }

    private PeerLink link() {
        return stateMachine.status(nanos()).read(0);
    }

    @Test
    void peer_thatAnswersButMergesNothing_isAProblem_untilItAdvances() {
        share.setSequence(3);
        publish();
        for (int second = 0; second <= 5; second++) {
            assertThat(link().getProblem()).isEmpty();
            rest();
        }
        assertThat(link().getProblem()).startsWith("site b does not merge the changes of this site");

        assertThat(pull()).isPresent();
        Page.Builder advanced = page(10, 10, true);
        advanced.getReceiverBuilder().setPosition(1);
        assertThat(answer(advanced)).isEmpty();
        assertThat(link().getProblem()).isEmpty();
    }

    @Test
    void bound_ofACompletePage_isProvenOnlyOnceMerged_andCountsFromTheRequest() {
        assertThat(pulledPosition()).isEqualTo(10);
        millis = 300;
        assertThat(answer(page(10, 12, true))).isPresent();
        assertThat(link().hasBehindMillis()).isFalse();
        assertThat(pull()).as("a pull before the merge").isEmpty();

        millis = 310;
        merge(12);

        assertThat(link().getBehindMillis()).isEqualTo(310);
        assertThat(pulledPosition()).isEqualTo(12);
    }

    @Test
    void bound_ofAPageThatTheRecordDoesNotShow_isNotProven() {
        assertThat(pull()).isPresent();
        assertThat(answer(page(10, 12, true))).isPresent();

        merge(10);

        assertThat(link().hasBehindMillis()).isFalse();
    }

    @Test
    void bound_whenTheSiteBecomesANewOrigin_isLost() {
        rest();
        assertThat(link().getBehindMillis()).isEqualTo(1_000);

        share.setOrigin(share.getOrigin() + 1);
        publish();

        assertThat(link().hasBehindMillis()).isFalse();
    }

    @Test
    void idleLink_proposesNothing_andDoesNotSpinOnAPeerThatAnswersAtOnce() {
        assertThat(pull().orElseThrow().getWaitMillis()).isZero();
        assertThat(answer(page(10, 10, true))).isEmpty();
        assertThat(pull()).isEmpty();

        millis = 50;

        assertThat(pull().orElseThrow().getWaitMillis()).isEqualTo(PullLinkStateMachine.WAIT_MILLIS);
    }

    @Test
    void incompletePage_isMergedWhileOneMoreIsFetched_andProvesNothing() {
        assertThat(pull()).isPresent();
        assertThat(answer(page(10, 20, false))).isPresent();
        assertThat(pulledPosition()).isEqualTo(20);
        assertThat(answer(page(20, 30, false))).isEmpty();
        assertThat(pull()).isEmpty();

        merge(20);

        assertThat(link().hasBehindMillis()).isFalse();
        assertThat(stateMachine.nextMerge(nanos(), millis).orElseThrow().getAfter())
                .isEqualTo(20);
        assertThat(pulledPosition()).isEqualTo(30);
    }

    @Test
    void merge_withAnUnknownOutcome_dropsThePageAfterIt_andContinuesAtTheRecord() {
        assertThat(pull()).isPresent();
        assertThat(answer(page(10, 20, false))).isPresent();
        assertThat(pull()).isPresent();

        stateMachine.onMergeFailed(SILENT, nanos());

        assertThat(answer(page(20, 30, true))).isEmpty();
        assertThat(link().hasBehindMillis()).isFalse();
        millis = 50;
        assertThat(pulledPosition()).isEqualTo(10);
    }

    @Test
    void merge_atAnOverloadedSite_isRepeatedSoonWithTheSamePage() {
        assertThat(pull()).isPresent();
        Page page = answer(page(10, 20, true)).orElseThrow();
        for (int attempt = 0; attempt < 5; attempt++) {
            stateMachine.onMergeFailed(
                    LinkFailureClassifier.ofMerge(peer.build(), new KvException.Failed(KvError.TOO_MANY_REQUESTS)),
                    nanos());
            assertThat(stateMachine.nextMerge(nanos(), millis)).isEmpty();
            millis += 10;
            assertThat(pull()).isEmpty();
            assertThat(stateMachine.nextMerge(nanos(), millis)).contains(page);
        }

        merge(20);

        assertThat(link().getBehindMillis()).isEqualTo(50);
        assertThat(link().getProblem()).isEmpty();
    }

    @Test
    void merge_rejectedAfterAnEarlierProposalOvertookIt_isNoTrouble() {
        assertThat(pull()).isPresent();
        assertThat(answer(page(10, 20, true))).isPresent();
        peer.setPosition(15);
        publish();

        stateMachine.onMergeFailed(REFUSED, nanos());

        assertThat(link().getProblem()).isEmpty();
        assertThat(pulledPosition()).isEqualTo(15);
    }

    @Test
    void page_thatArrivesAfterACut_isNotProposed() {
        assertThat(pull()).isPresent();
        peer.setCut(true);
        publish();

        assertThat(answer(page(10, 12, true))).isEmpty();
        assertThat(pull()).isEmpty();
        assertThat(link().getStopped()).isTrue();

        peer.setCut(false);
        publish();
        assertThat(link().getProblem()).isEmpty();
        assertThat(pulledPosition()).isEqualTo(10);
    }

    @Test
    void page_thatWouldBeRejectedAgain_staysOutOfTheLog_untilTheClockIsAccepted() {
        Row.Builder ahead = Row.newBuilder()
                .setKey(ByteString.copyFromUtf8("p/k"))
                .addVersions(Version.newBuilder()
                        .setOrigin(2)
                        .setNumber(11)
                        .setSite("b")
                        .setClockMicros(3_600_000_000L))
                .addSeen(VersionId.newBuilder().setOrigin(2).setNumber(11));
        Page.Builder page = page(10, 11, true).addRows(ahead);
        assertThat(pull()).isPresent();
        assertThat(answer(page)).isPresent();
        stateMachine.onMergeFailed(REFUSED, nanos());
        millis = 50;

        assertThat(pull()).isPresent();
        assertThat(answer(page)).isEmpty();
        assertThat(link().getStopped()).isTrue();
        assertThat(link().getProblem()).contains("kv site accept-clock b");

        peer.setClockAccepted(true);
        publish();
        assertThat(pull()).isPresent();
        assertThat(answer(page)).isPresent();
    }

    @Test
    void page_ofAnotherPrefix_isNotProposed() {
        assertThat(pull()).isPresent();

        assertThat(answer(page(10, 12, true).setPrefix(ByteString.copyFromUtf8("other/"))))
                .isEmpty();

        assertThat(link().getStopped()).isTrue();
    }

    @Test
    void page_ofAPeerWithoutTermIds_isNotProposed() {
        assertThat(pull()).isPresent();

        assertThat(answer(page(10, 12, true).clearHead())).isEmpty();

        assertThat(link().getProblem()).contains("site b", "kv upgrade finish");
    }

    @Test
    void refusals_areRepeatedEverMoreSlowly_andAtOnceAfterAChangeOfThePeer() {
        List<Long> sentMillis = new ArrayList<>();
        for (; millis < 4_000; millis += 10) {
            if (pull().isPresent()) {
                sentMillis.add(millis);
                stateMachine.onPullFailed(REFUSED, nanos());
            }
        }
        assertThat(sentMillis).containsExactly(0L, 50L, 150L, 350L, 750L, 1_550L, 2_550L, 3_550L);

        peer.addEndpoints("http://b:2379");
        publish();

        assertThat(pull()).isPresent();
    }

    @Test
    void lostCall_isNoProblemUntilThePeerHasBeenSilentForSeconds() {
        rest();
        assertThat(pull()).isPresent();
        stateMachine.onPullFailed(SILENT, nanos());
        assertThat(link().getConnected()).isTrue();
        assertThat(link().getProblem()).isEmpty();

        millis = 5_000;

        assertThat(link().getConnected()).isFalse();
        assertThat(link().getProblem()).isEqualTo("no answer");
        assertThat(link().getStopped()).isFalse();
    }

    @Test
    void log_ofARefusalWithChangingNumbers_hasOneWarningAndItsEnd() {
        List<String> lines = new ArrayList<>();
        for (; millis < 60_000; millis += 100) {
            if (pull().isPresent()) {
                LinkFailure refusal = new LinkFailure(LinkFailure.Kind.REFUSED, millis / 10_000 + " s ahead");
                stateMachine.onPullFailed(millis / 10_000 == 3 ? SILENT : refusal, nanos());
            }
            health.nextLogLine(nanos()).ifPresent(line -> lines.add(line.text()));
        }
        millis += 1_000;
        rest();
        health.nextLogLine(nanos()).ifPresent(line -> lines.add(line.text()));

        assertThat(lines).containsExactly("0 s ahead", "the link works again");
        assertThat(health.nextLogLine(nanos())).isEmpty();
    }

    @Test
    void bound_askedOfAnotherMember_growsByTheTimeOfTheResponse() {
        PeerLink link = PeerLink.newBuilder().setBehindMillis(400).build();

        assertThat(LinkStatusSnapshot.aged(link, 7).getBehindMillis()).isEqualTo(407);
        assertThat(LinkStatusSnapshot.aged(link, -1).hasBehindMillis()).isFalse();
        assertThat(LinkStatusSnapshot.aged(PeerLink.getDefaultInstance(), 7).hasBehindMillis())
                .isFalse();
    }
}
