package io.lockstep.node.rpc.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.auth.KnownUsers;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimpleTokensTest {
    private long nowNanos;
    private MemberHeaps heaps = new MemberHeaps(
            new MemberHeaps.Heap("large", 448 << 20, 8L << 30, true), List.of(MemberHeaps.Heap.assumed("absent")));
    private final Permissions users = KnownUsers.at(7, "ann", "ann's", "bob", "bob's", "one more", "another's");
    private final SimpleTokens tokens = new SimpleTokens(Duration.ofSeconds(300), () -> nowNanos, () -> heaps);

    private String logIn(String user) {
        SimpleTokens.NewToken token = tokens.generate();
        tokens.onEvent(
                new AuthEvent.LoggedIn(user, token.hash(), users.user(user).getPassword()));
        return token.text();
    }

    private boolean isKnown(String token) {
        return tokens.principal(token, users) != null;
    }

    @Test
    void token_usedOrNot_livesAsLongAsItIsNotIdle() {
        String used = logIn("ann");
        String idle = logIn("ann");
        for (int second = 0; second < 600; second += 100) {
            nowNanos = Duration.ofSeconds(second).toNanos();
            assertThat(isKnown(used)).isTrue();
        }
        assertThat(isKnown(idle)).isFalse();
        assertThat(isKnown("never.1")).isFalse();
    }

    /** The views that requests are judged by may be a moment ahead of the events that end tokens. */
    @Test
    void token_whenItsUserHasAnotherPasswordOrIsAnotherOne_countsNoMore() {
        String token = logIn("ann");
        assertThat(tokens.principal(token, users)).isEqualTo(new Principal("ann", 7));
        assertThat(tokens.principal(token, KnownUsers.at(8, "ann", "anew"))).isNull();
        assertThat(tokens.principal(token, KnownUsers.at(8))).isNull();
    }

    @Test
    void token_endsWithItsUserAndWithAuth() {
        String ann = logIn("ann");
        String bob = logIn("bob");
        tokens.onEvent(new AuthEvent.UserTokensRevoked("ann"));
        assertThat(isKnown(ann)).isFalse();
        assertThat(isKnown(bob)).isTrue();
        tokens.onEvent(new AuthEvent.AllTokensRevoked());
        assertThat(isKnown(bob)).isFalse();
    }

    @Test
    void tokens_beyondTheBound_replaceTheIdlestOfTheUserWithTheMost() {
        String modest = logIn("bob");
        String first = logIn("ann");
        String second = logIn("ann");
        for (int i = 3; i < SimpleTokens.MAX_TOKENS; i++) {
            tokens.onEvent(new AuthEvent.LoggedIn("ann", ByteString.copyFromUtf8("token " + i), ByteString.EMPTY));
        }
        assertThat(isKnown(first)).isTrue();
        logIn("one more");
        assertThat(tokens.size()).isEqualTo(SimpleTokens.MAX_TOKENS);
        assertThat(isKnown(modest)).isTrue();
        assertThat(isKnown(first)).isTrue();
        assertThat(isKnown(second)).isFalse();
    }

    @Test
    void tokens_ofOneUser_shareOneCopyOfItsName() {
        String first = logIn(ByteString.copyFromUtf8("ann").toStringUtf8());
        String second = logIn(ByteString.copyFromUtf8("ann").toStringUtf8());

        assertThat(tokens.principal(second, users).user())
                .isSameAs(tokens.principal(first, users).user());
    }

    @Test
    void tokens_afterASmallMemberHasJoined_shrinkToItsLimit() {
        for (int i = 0; i < 27_000; i++) {
            if (i == 26_000) {
                heaps = new MemberHeaps(
                        heaps.own(), List.of(new MemberHeaps.Heap("small", 192 << 20, 512 << 20, true)));
            }
            tokens.onEvent(new AuthEvent.LoggedIn("ann", ByteString.copyFromUtf8("token " + i), ByteString.EMPTY));
        }

        assertThat(tokens.size()).isEqualTo(25_581);
    }
}
