package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.auth.Permission;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Users of real nodes: who logs in by itself, and again when its token is no longer valid. */
@Tag("full")
@Lockstep(nodes = 3, perMethod = true)
@Timeout(120)
class AuthTest {
    /** One call may wait for several password hashes, which are slow on purpose. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static KvClient as(EmbeddedCluster cluster, String user, String password) {
        return KvClient.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .credentials(user, password)
                .timeout(TIMEOUT)
                .build();
    }

    private static <T> T done(CompletableFuture<T> future) throws Exception {
        return future.get(20, TimeUnit.SECONDS);
    }

    @Test
    void client_withCredentials_logsInAndAgainWheneverItsTokenEnds(EmbeddedCluster cluster) throws Exception {
        try (KvClient root = as(cluster, "root", "r");
                KvClient ann = as(cluster, "ann", "p");
                KvClient nobody = KvClient.builder()
                        .endpoints(cluster.endpoints().toArray(String[]::new))
                        .build()) {
            root.keys().put("before", "auth is off, and the password is of no use");
            Auth auth = root.auth();
            done(auth.userAdd("root", "r"));
            done(auth.userGrantRole("root", "root"));
            done(auth.userAdd("ann", "p"));
            done(auth.roleAdd("letters"));
            done(auth.roleGrantPermission(
                    "letters", Permission.Type.READWRITE, KeyRange.prefix(ByteString.copyFromUtf8("a/"))));
            done(auth.userGrantRole("ann", "letters"));
            done(auth.enable());

            assertThat(done(auth.status()).getEnabled()).isTrue();
            ann.keys().put("a/1", "x");
            assertThat(ann.keys().read("a/1").count()).isEqualTo(1);
            assertThatThrownBy(() -> ann.keys().put("b", "x"))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("permission denied");
            assertThatThrownBy(() -> nobody.keys().read("a/1"))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("user name is empty");

            done(auth.userChangePassword("ann", "p"));
            ann.keys().put("a/2", "with another token");
            done(auth.userChangePassword("ann", "another"));
            assertThatThrownBy(() -> ann.keys().put("a/3", "x"))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("authentication failed");
            assertThat(done(auth.userGet("ann")).getRolesList()).containsExactly("letters");
            done(auth.disable());
            nobody.keys().put("after", "auth is off");
        }
    }

    /** Streams begin with the token that is there: where there is none yet, or a dead one, they must get one. */
    @Test
    void streams_withCredentials_logInByThemselves(EmbeddedCluster cluster) throws Exception {
        try (KvClient root = as(cluster, "root", "r")) {
            Auth auth = root.auth();
            done(auth.userAdd("root", "r"));
            done(auth.userGrantRole("root", "root"));
            done(auth.enable());
            BlockingQueue<String> told = new LinkedBlockingQueue<>();
            try (KvClient first = as(cluster, "root", "r");
                    Watch watch = first.raw()
                            .watch(
                                    WatchCreateRequest.newBuilder()
                                            .setKey(ByteString.copyFromUtf8("s"))
                                            .build(),
                                    tells(told));
                    KvClient wrong = as(cluster, "root", "no")) {
                assertThatThrownBy(() -> wrong.keys().watch(WatchOptions.key("s"), event -> {}, ended -> {}))
                        .hasMessageContaining("authentication failed");
                untilTold(root, told, "one");
                // The token that the watch began with dies; the stream ends with its member.
                done(auth.userChangePassword("root", "r"));
                cluster.kill(0);
                cluster.awaitLeader();
                untilTold(root, told, "two");
                cluster.restart(0);
            } finally {
                cluster.recover();
                done(auth.disable());
            }
        }
    }

    @Test
    void watches_missNothingWhileTheirUserMayRead_andEndWhenItIsDeleted(EmbeddedCluster cluster) throws Exception {
        try (KvClient root = as(cluster, "root", "r");
                KvClient ann = as(cluster, "ann", "p")) {
            Auth auth = root.auth();
            done(auth.userAdd("root", "r"));
            done(auth.userGrantRole("root", "root"));
            done(auth.userAdd("ann", "p"));
            done(auth.userGrantRole("ann", "root"));
            WatchCreateRequest request = WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("s"))
                    .build();
            List<BlockingQueue<String>> watches = Stream.<BlockingQueue<String>>generate(LinkedBlockingQueue::new)
                    .limit(50)
                    .toList();
            watches.forEach(told -> ann.raw().watch(request, tells(told)));

            done(auth.enable());
            root.keys().put("s", "after auth enable");
            assertEachIsTold(watches, "after auth enable");
            done(auth.userChangePassword("ann", "p"));
            root.keys().put("s", "after its tokens have ended");
            assertEachIsTold(watches, "after its tokens have ended");
            done(auth.userDelete("ann"));
            root.keys().put("s", "secret");
            assertEachIsTold(watches, "authentication failed");
        }
    }

    private static void assertEachIsTold(List<BlockingQueue<String>> watches, String next) throws Exception {
        for (BlockingQueue<String> told : watches) {
            assertThat(told.poll(60, TimeUnit.SECONDS)).contains(next);
        }
    }

    @Test
    void snapshot_withATokenThatHasEnded_logsInAgain(EmbeddedCluster cluster) throws Exception {
        String only = cluster.endpoints().get(0);
        try (KvClient root = KvClient.builder()
                .endpoints(only)
                .credentials("root", "r")
                .timeout(TIMEOUT)
                .build()) {
            Auth auth = root.auth();
            done(auth.userAdd("root", "r"));
            done(auth.userGrantRole("root", "root"));
            done(auth.enable());
            done(auth.userChangePassword("root", "r"));
            ByteArrayOutputStream backup = new ByteArrayOutputStream();

            root.maintenance().snapshot(Endpoint.parse(only), backup, left -> {});

            assertThat(backup.size()).isPositive();
        }
    }

    /** Another member would say the same, and nobody would ever hear of a leader. */
    @Test
    void observer_thatIsRefused_endsWithTheReason(EmbeddedCluster cluster) throws Exception {
        try (KvClient root = as(cluster, "root", "r");
                KvClient wrong = as(cluster, "root", "no");
                KvClient bob = as(cluster, "bob", "b");
                KvClient nobody = KvClient.builder()
                        .endpoints(cluster.endpoints().toArray(String[]::new))
                        .build()) {
            Auth auth = root.auth();
            done(auth.userAdd("root", "r"));
            done(auth.userGrantRole("root", "root"));
            done(auth.userAdd("bob", "b"));
            done(auth.enable());
            try {
                Map<KvClient, String> reasons =
                        Map.of(wrong, "authentication failed", bob, "permission denied", nobody, "user name is empty");
                for (var refused : reasons.entrySet()) {
                    CompletableFuture<String> told = new CompletableFuture<>();
                    try (Observer observer = refused.getKey()
                            .elections()
                            .observe(ByteString.copyFromUtf8("who"), leader -> {}, told::complete)) {
                        assertThat(done(told)).contains(refused.getValue());
                    }
                }
            } finally {
                done(auth.disable());
            }
        }
    }

    /** Puts until the watch tells of it: it may not stand yet. */
    private static void untilTold(KvClient client, BlockingQueue<String> told, String value) throws Exception {
        String heard = null;
        for (int attempt = 0; attempt < 40 && !value.equals(heard); attempt++) {
            client.keys().put("s", value);
            heard = told.poll(1, TimeUnit.SECONDS);
        }
        assertThat(heard).isEqualTo(value);
        told.clear();
    }

    private static WatchListener tells(BlockingQueue<String> told) {
        return new WatchListener() {
            @Override
            public void onAnswer(WatchResponse response) {
                response.getEventsList()
                        .forEach(event -> told.add(event.getKv().getValue().toStringUtf8()));
            }

            @Override
            public void onCompacted(WatchResponse response) {
                told.add("compacted");
            }

            @Override
            public void onRefused(String reason) {
                told.add(reason);
            }
        };
    }

    @Test
    void numberedWrites_ofOneBatch_eachNeedTheirOwnPermission(EmbeddedCluster cluster) throws Exception {
        try (KvClient root = as(cluster, "root", "r");
                KvClient ann = as(cluster, "ann", "p")) {
            ann.keys().add("a/n", 1);
            Auth auth = root.auth();
            done(auth.userAdd("root", "r"));
            done(auth.userGrantRole("root", "root"));
            done(auth.userAdd("ann", "p"));
            done(auth.roleAdd("letters"));
            done(auth.roleGrantPermission("letters", Permission.Type.READWRITE, KeyRange.prefix("a/")));
            done(auth.roleGrantPermission("letters", Permission.Type.WRITE, KeyRange.prefix("w/")));
            done(auth.userGrantRole("ann", "letters"));
            done(auth.enable());

            ann.keys().read("a/n"); // a slow log-in would leave the first attempt of the batch in doubt
            AsyncKeyspace keys = ann.keys().async();
            CompletableFuture<Long> first = keys.add("a/n", 1);
            CompletableFuture<Long> unreadable = keys.add("w/n", 1);
            CompletableFuture<Acked> expiring = keys.put("w/t", "", Duration.ofHours(1));
            assertThat(done(first)).isEqualTo(2);
            assertThatThrownBy(unreadable::join)
                    .hasCauseInstanceOf(DefiniteFailure.class)
                    .hasMessageContaining("permission denied");
            assertThat(done(expiring).revision()).isPresent();
            done(auth.disable());
            assertThat(ann.keys().add("a/n", 1)).isEqualTo(3);
        }
    }
}
