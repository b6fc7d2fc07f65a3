package io.lockstep.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.Member;
import io.lockstep.cli.recover.MemberReplacementPlan.Lost;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The members n1 and n2 run; the voter n3 and the learner n4 don't. */
final class MemberReplacementPlanTest {
    private static final Member N3 = member(3, false);
    private static final List<Member> ALL = List.of(member(1, false), member(2, false), N3, member(4, true));

    private static Member member(int id, boolean learner) {
        return Member.newBuilder()
                .setID(id)
                .setName("n" + id)
                .addPeerURLs("http://h" + id + ":2380")
                .setIsLearner(learner)
                .build();
    }

    private static Lost lost(long id, String name, String peerUrl) {
        return new Lost(id, name, peerUrl, false);
    }

    private static MemberReplacementPlan of(Lost lost, String... alsoLost) {
        return MemberReplacementPlan.of(ALL, lost, Set.of(alsoLost), url -> url.matches("http://h[12]:2380"));
    }

    @Test
    void member_knownByItsIdItsAddressOrItsName_isTheOnlyOneRemoved() {
        assertThat(List.of(lost(3, "", ""), lost(0, "n1", "http://h3:2380"), lost(0, "n3", "")))
                .allSatisfy(lost -> {
                    assertThat(of(lost).removed()).containsExactly(N3);
                    assertThat(of(lost).peerUrl()).isEqualTo("http://h3:2380");
                });
    }

    @Test
    void member_onANewMachine_getsTheNewAddress_onlyIfItIsNamedAsLost() {
        assertThatThrownBy(() -> of(lost(0, "n3", "http://h9:2380"))).hasMessageEndingWith("add --lost n3");
        MemberReplacementPlan plan = of(lost(0, "n3", "http://h9:2380"), "n3");

        assertThat(plan.old()).contains(N3);
        assertThat(plan.peerUrl()).isEqualTo("http://h9:2380");
    }

    @Test
    void runningMember_isNeverRemoved() {
        assertThatThrownBy(() -> of(lost(0, "n1", "http://h9:2380"), "n1"))
                .hasMessageContaining("running at http://h1");
        assertThatThrownBy(() -> of(lost(3, "", ""), "n2")).hasMessageContaining("running at http://h2");
    }

    @Test
    void directory_withTheSettingsOfAnotherMember_isRefused() {
        assertThatThrownBy(() -> of(lost(3, "n4", "http://h4:2380"))).hasMessageContaining("match both");
    }

    @Test
    void dataOfAnotherCluster_mustBeNamedAsLost_andNeverRemovesANamesake() {
        Lost leftOut = new Lost(0, "n9", "http://h9:2380", true);
        assertThatThrownBy(() -> of(leftOut, "n3")).hasMessageEndingWith("add --lost n9");
        assertThat(of(leftOut, "n3", "n9").old()).isEmpty();
        assertThatThrownBy(() -> of(new Lost(0, "n3", "http://h9:2380", true), "n3"))
                .hasMessageContaining("an empty directory");
    }

    @Test
    void otherVoter_thatIsDown_staysIfTheRestAreAMajorityOfTheNewCluster() {
        List<Member> five =
                IntStream.rangeClosed(1, 5).mapToObj(id -> member(id, false)).toList();
        Function<String, MemberReplacementPlan> withRunning = hosts -> MemberReplacementPlan.of(
                five, lost(3, "", ""), Set.of(), url -> url.matches("http://h" + hosts + ":2380"));

        assertThat(withRunning.apply("[124]").removed()).containsExactly(N3);
        assertThatThrownBy(() -> withRunning.apply("[12]")).hasMessageEndingWith("--lost n4,n5");
    }

    @Test
    void otherVoter_thatIsDown_mustBeNamed() {
        assertThatThrownBy(() -> of(lost(4, "", ""))).hasMessageEndingWith("--lost n3");
        assertThat(of(lost(4, "", ""), "n3").removed()).hasSize(2);
    }
}
