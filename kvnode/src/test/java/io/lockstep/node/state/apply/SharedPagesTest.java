package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.node.state.apply.SharingState.RETENTION_MILLIS;
import static io.lockstep.node.state.apply.SharingState.age;
import static io.lockstep.node.state.apply.SharingState.change;
import static io.lockstep.node.state.apply.SharingState.merging;
import static io.lockstep.node.state.apply.SharingState.settle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.error.KvError;
import io.lockstep.node.state.share.PullRules;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.SetLinks;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The pages that sites exchange: their bounds, and those that are late, malformed or refused. */
class SharedPagesTest extends SharingSites {
    @BeforeEach
    void share() {
        connect(a, b);
    }

    @Test
    void row_cameFromThePeerUnchanged_isNotSentBack() {
        a.put("c/k", "v");
        b.pull(a);

        assertThat(a.fetch(b).getRowsList()).isEmpty();
        a.pull(b);
        assertThat(a.peer(b).getConfirmed()).isEqualTo(a.share().getSequence());
    }

    @Test
    void write_whoseRowHasMovedToALaterPage_isNotConfirmedBeforeThatPage() {
        a.put("c/k", "first");
        long written = a.share().getSequence();
        putMany(a, "c/", 1_000);
        a.put("c/k", "second");

        b.pull(a);
        a.pull(b);
        assertThat(b.keys()).noneMatch(key -> key.startsWith("c/k="));
        assertThat(a.peer(b).getConfirmed())
                .as("confirmed, while the peer lacks the key")
                .isLessThan(written);

        b.pull(a);
        a.pull(b);
        assertThat(a.peer(b).getConfirmed()).isEqualTo(a.share().getSequence());
    }

    @Test
    void confirmation_afterARestoreOfEitherSite_startsAgain() throws IOException {
        putMany(a, "c/", 1_001);
        for (SharingState restored : List.of(a, b)) {
            settle(a, b);
            restored.restore(restored.backup());
            restored.tend();

            b.pull(a);
            a.pull(b);
            assertThat(a.peer(b).getConfirmed()).isZero();
        }
    }

    @Test
    void page_repeatedOrFromBeforeAForgottenDeletion_isLate() {
        a.put("c/k", "v");
        Page old = b.fetch(a);
        b.accept(merging(old));
        assertThat(b.refusal(merging(old))).isEqualTo(KvError.SHARE_PAGE_LATE.text());

        b.delete("c/k");
        age(a, b);
        assertThat(b.share().getDeletions()).isZero();
        assertThat(PullRules.changesAnything(b.share(), old)).isFalse();
        assertThat(b.refusal(merging(old))).isEqualTo(KvError.SHARE_PAGE_LATE.text());
    }

    @Test
    void emptyPage_afterANewerConfirmation_isLate() {
        writeAtBoth("c/k", "v", "v");
        settle(a, b);
        Page old = a.fetch(b);
        a.put("c/other", "v");
        b.pull(a);
        a.pull(b);

        assertThat(a.refusal(merging(old.toBuilder()
                        .setAfter(b.share().getSequence())
                        .setUpTo(b.share().getSequence())
                        .build())))
                .isEqualTo(KvError.SHARE_PAGE_LATE.text());
    }

    @Test
    void deletion_confirmedByAnIncompletePage_isNotForgottenYet() {
        a.put("c/k", "v");
        a.delete("c/k");
        putMany(b, "c/", 1_001);
        b.put("c/k", "concurrent");
        b.pull(a);
        a.pull(b);
        a.nowMillis += 2 * RETENTION_MILLIS;

        assertThat(a.peer(b).getConfirmed()).isEqualTo(2);
        assertThat(a.tend()).isFalse();
    }

    @Test
    @Tag("full")
    void page_deletesLargeValues_isMergedInParts() {
        for (int i = 0; i < 20; i++) {
            a.put("c/" + i, "v".repeat(1 << 20));
        }
        assertThat(b.fetch(a).getRowsCount()).isEqualTo(1);
        settle(a, b);
        a.accept(deleteRange("c/", "c0"));

        assertThat(b.fetch(a).getRowsCount()).isEqualTo(20);
        b.pull(a);
        assertThat(b.keys().size()).isEqualTo(4);
        settle(a, b);
        assertThat(b.keys()).isEmpty();
    }

    @Test
    void page_malformed_isRefusedWithTheReason() {
        a.put("c/1", "v");
        a.put("c/2", "v");
        Page sound = b.fetch(a);
        long originOfB = b.share().getOrigin();
        Map<String, Consumer<Page.Builder>> faults = Map.of(
                "the row of other is not below the prefix",
                        page -> page.getRowsBuilder(1).setKey(bytes("other")),
                "the row of c/1 comes twice", page -> page.setRows(1, page.getRows(0)),
                "has 0 versions", page -> page.getRowsBuilder(1).clearVersions(),
                "is out of order",
                        page -> page.getRowsBuilder(1)
                                .addVersions(page.getRows(1).getVersions(0)),
                "c/1 has an invalid version", page -> page.getRowsBuilder(0).clearSeen(),
                "c/2 has an invalid version",
                        page -> page.getRowsBuilder(1).getVersionsBuilder(0).setClockMicros(Long.MAX_VALUE),
                "never made",
                        page -> {
                            page.getRowsBuilder(1).getVersionsBuilder(0).setOrigin(originOfB);
                            page.getRowsBuilder(1).getSeenBuilder(0).setOrigin(originOfB);
                        },
                "sequence numbers", page -> page.setSequences(1, 99),
                "ends before it begins", page -> page.setUpTo(-1));

        faults.forEach((reason, fault) -> {
            Page.Builder page = sound.toBuilder();
            fault.accept(page);
            assertThat(b.refusal(merging(page.build()))).contains("site a has sent a malformed page", reason);
        });
        b.accept(merging(sound));
    }

    @Test
    void link_cutAtOneSite_isRefusedBothWaysUntilHealed() {
        a.put("c/k", "v");
        b.put("c/l", "v");
        Page inFlight = a.fetch(b);
        a.accept(change(
                ChangeShareRequest.newBuilder().setLinks(SetLinks.newBuilder().setCut(true))));

        assertThatThrownBy(() -> b.fetch(a)).hasMessageEndingWith("at site a, run kv site heal b");
        assertThat(a.refusal(merging(inFlight))).endsWith("kv site heal b");
        a.accept(change(
                ChangeShareRequest.newBuilder().setLinks(SetLinks.newBuilder().addSites("b"))));
        settle(a, b);
    }

    @Test
    void clock_farAhead_stopsTheLinkUntilAccepted() {
        b.nowMillis = a.nowMillis + 3_600_500;
        b.put("c/k", "1");
        assertThat(a.refusal(merging(a.fetch(b))))
                .contains("the clock of site b is 3600 s ahead of site a", "run kv site accept-clock b at site a");

        a.accept(change(ChangeShareRequest.newBuilder().setAcceptClock("b")));
        settle(a, b);
        a.put("c/k", "2");
        settle(a, b);
        assertThat(b.keys()).containsExactly("c/k=2");

        a.nowMillis += 600_000;
        b.nowMillis += 600_000;
        b.put("c/k", "as far ahead as before");
        settle(a, b);
        b.nowMillis += 600_000;
        b.put("c/k", "further");
        assertThat(a.refusal(merging(a.fetch(b)))).contains("accept-clock b");
    }

    @Test
    void pull_withOtherTermsOrNames_isRefused() {
        PullRequest sound = b.request(a);
        Map<String, PullRequest.Builder> faults = Map.of(
                "with --conflicts keep --retention 10s, and site b with --conflicts newest",
                        sound.toBuilder().setRule(ConflictRule.NEWEST),
                "and site b with --conflicts keep --retention 2h",
                        sound.toBuilder().setRetentionMillis(7_200_000),
                "with a site named x: at site x, run kv site share c/ --with a:2379",
                        sound.toBuilder().setSite("x"),
                "the prefix $'d\\n' is not shared", sound.toBuilder().setPrefix(bytes("d\n")),
                "the endpoints of site x lead to site a",
                        sound.toBuilder().setKnown(b.peer(a).toBuilder().setSite("x")),
                "site a has lost changes",
                        sound.toBuilder().setKnown(b.peer(a).toBuilder().setPosition(99)));

        faults.forEach((reason, request) -> {
            assertThat(a.<Boolean>read(reader -> reader.hasChanges(request.build())))
                    .isTrue();
            assertThatThrownBy(() -> a.read(reader -> reader.page(request.build())))
                    .hasMessageContaining(reason);
        });
    }
}
