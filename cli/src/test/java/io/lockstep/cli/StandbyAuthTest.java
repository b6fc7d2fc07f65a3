package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.config.TokenSettings;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A source with users, and its standby. The user "site" may read all keys, but is not root at first. */
@Tag("full")
final class StandbyAuthTest {
    private static final String AS_ROOT = " --user root:pw";
    private static final String GRANT_ROOT = "user grant-role site root" + AS_ROOT;
    private static final String OPEN = "no keys are served here";
    private static final AuthSettings QUICK_PASSWORDS =
            new AuthSettings(TokenSettings.SIMPLE, Duration.ofMinutes(5), 4, false);
    private static final ConditionFactory SOON =
            await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(20));

    @TempDir
    Path directory;

    private EmbeddedCluster source;
    private EmbeddedCluster standby;
    private String follow;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(directory.resolve("password"), "pw");
        source = EmbeddedCluster.builder(1).auth(QUICK_PASSWORDS).start();
        standby = startStandby(false);
        follow = "site follow " + source.endpoint(0);
        for (String name : List.of("root", "site")) {
            at(source).done("user add " + name + ":pw");
            at(source).done("role add " + name);
            at(source).done("user grant-role " + name + " " + name);
        }
        at(source).done("role grant-permission site read  --prefix"); // the empty prefix
        at(source).done("put first secret");
    }

    private EmbeddedCluster startStandby(boolean allowsOpen) {
        return EmbeddedCluster.builder(1)
                .auth(QUICK_PASSWORDS)
                .site(new SiteAccess(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of("site"),
                        Optional.of(directory.resolve("password")),
                        Duration.ZERO,
                        allowsOpen))
                .start();
    }

    @AfterEach
    void close() {
        standby.close();
        source.close();
    }

    @Test
    void follow_ofASourceWithUsers_copiesThemOrIsRefused() {
        at(source).done("auth enable");

        assertThat(refused(follow)).contains("the role root at the source");
        assertThat(refused(follow + " --own-users")).contains("kv auth enable", "--with-users", "--site-allow-open");
        at(source).done(GRANT_ROOT);
        at(standby).done("role add own");
        assertThat(refused(follow)).contains("kv auth enable", "--with-users");
        assertThat(at(standby).done("site status")).doesNotContain(source.endpoint(0));

        at(standby).done("role delete own");
        assertThat(at(standby).done(follow)).contains("copies its users");
        staysClosedUntil(() -> rootReads("first"));
    }

    @Test
    void follow_withTheSettingThatAllowsIt_makesAnOpenCopyWithoutAProblem() {
        standby.close();
        standby = startStandby(true);
        at(source).done("auth enable");

        at(standby).done(follow);

        SOON.until(() -> strangerReads("first"));
        assertThat(at(standby).done("site status")).doesNotContain("auth");
    }

    @Test
    void key_writtenAfterARevocation_arrivesAfterIt() {
        at(source).done("user grant-role site root");
        at(standby).done(follow);
        SOON.until(() -> strangerReads("first"));

        at(source).done("auth enable");
        at(source).done("put second secret" + AS_ROOT);
        SOON.until(() -> {
            assertThat(strangerReads("second")).isFalse();
            return rootReads("second");
        });

        for (String user : List.of("ann", "bob", "eve")) {
            at(source).done("user add " + user + ":pw" + AS_ROOT);
            at(source).done("user grant-role " + user + " site" + AS_ROOT);
            at(source).done("put before-" + user + " secret" + AS_ROOT);
            SOON.until(() -> rootReads("before-" + user));
            assertThat(reads("first --user " + user + ":pw")).isTrue();

            at(source).done("user delete " + user + AS_ROOT);
            at(source).done("put after-" + user + " secret" + AS_ROOT);

            SOON.until(() -> rootReads("after-" + user));
            assertThat(reads("first --user " + user + ":pw"))
                    .as("a deleted user reads")
                    .isFalse();
        }
    }

    @Test
    void standby_thatCannotGetTheUsers_neitherCopiesNorLeadsUntilItHasItsOwn() {
        at(standby).done(follow);
        SOON.until(() -> strangerReads("first"));

        at(source).done("auth enable");
        at(source).done("put second secret" + AS_ROOT);
        SOON.untilAsserted(
                () -> assertThat(at(standby).runLine("site status").out()).contains("problem: auth", OPEN));
        SOON.until(() -> !copies());
        assertThat(refused("site promote --force")).contains("anybody could write here");
        assertThat(refused("site detach")).contains("anybody could write here");
        assertThat(strangerReads("second")).isFalse();
        assertThat(refused("get first --consistency stale"))
                .contains("serves no keys", "auth is enabled at the source but not at this member");

        at(standby).done("user add root:pw");
        at(standby).done("auth enable");
        SOON.until(() -> rootReads("second"));
        assertThat(refused("auth disable" + AS_ROOT)).contains("auth is enabled at the source");
        assertThat(strangerReads("first")).isFalse();
    }

    @Test
    void standby_thatCopiesTheUsers_servesAgainAfterTheSourceDisablesAuth() {
        at(source).done("auth enable");
        at(source).done(GRANT_ROOT);
        at(standby).done(follow);
        SOON.until(() -> rootReads("first"));

        at(source).done("auth disable" + AS_ROOT);

        SOON.until(() -> strangerReads("first"));
    }

    @Test
    void standby_thatCannotLogIn_learnsOfAuthFromTheRefusal() throws IOException {
        Files.writeString(directory.resolve("password"), "wrong");
        at(standby).done(follow);
        SOON.until(() -> strangerReads("first"));

        at(source).done("auth enable");

        SOON.untilAsserted(
                () -> assertThat(at(standby).runLine("site status").out()).contains(OPEN));
        assertThat(refused("site promote --force")).contains("anybody could write here");
    }

    private String refused(String command) {
        KvRun.Result result = at(standby).runLine(command);
        assertThat(result.exitCode()).as("%s: %s", command, result).isOne();
        return result.err();
    }

    private boolean copies() {
        return SitesGrpc.newBlockingStub(standby.channel(0))
                .status(SiteStatusRequest.getDefaultInstance())
                .getLink()
                .getFollows();
    }

    /** This is also the state in which 0.5.0 left a standby whose user was not root. */
    @Test
    void openStandby_thatIsDeniedTheUsers_warnsAndCopiesNoMoreKeys() throws InterruptedException {
        at(standby).done(follow + " --with-users");
        SOON.until(() -> strangerReads("first"));

        at(source).done("auth enable");
        at(source).done("put early secret" + AS_ROOT);
        SOON.untilAsserted(() ->
                assertThat(at(standby).runLine("site status").toString()).contains(OPEN, "the users can't be copied"));
        SOON.until(() -> !copies());
        at(source).done("put second secret" + AS_ROOT);
        Thread.sleep(1_000);
        assertThat(strangerReads("early")).isFalse();
        assertThat(strangerReads("second")).isFalse();

        at(source).done(GRANT_ROOT);
        SOON.until(() -> rootReads("second"));
        assertThat(strangerReads("first")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstCopy_killedAtSeveralPoints_showsNoKeyToAStranger(boolean isCompacted) {
        for (int i = 0; i < 20; i++) {
            at(source).done("put key" + i + " " + "x".repeat(200_000));
        }
        at(source).done("put last secret");
        if (isCompacted) {
            at(source).done("compact latest");
        }
        at(source).done("auth enable");
        at(source).done(GRANT_ROOT);
        at(standby).done(follow + " --with-users");

        List<BooleanSupplier> points = List.of(
                () -> true, () -> at(standby).runLine("auth status").out().contains("true"), () -> rootReads("first"));
        for (BooleanSupplier point : points) {
            staysClosedUntil(point);
            standby.kill(0);
            standby.restart(0);
        }
        staysClosedUntil(() -> rootReads("last"));
    }

    private void staysClosedUntil(BooleanSupplier point) {
        SOON.until(() -> {
            boolean isReached = point.getAsBoolean();
            assertThat(strangerReads("first")).as("a stranger reads a key").isFalse();
            return isReached;
        });
    }

    private boolean strangerReads(String key) {
        return reads(key);
    }

    private boolean rootReads(String key) {
        return reads(key + AS_ROOT);
    }

    private boolean reads(String arguments) {
        return at(standby).runLine("get --consistency stale " + arguments).out().contains("secret");
    }

    private KvRun at(EmbeddedCluster site) {
        return KvRun.at(site, directory);
    }
}
