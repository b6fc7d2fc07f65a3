package io.lockstep.node.embedded;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.Ack;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.auth.Permission;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.ShareStatusResponse;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.share.VersionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The service {@code Shares} at a site of three members with users. The test plays its peer b, which only pulls. */
@Tag("full")
class SharesServiceTest {
    private static final String PASSWORD = "the-secret-4711";
    private static final String DENIED = "permission denied";

    private static EmbeddedCluster site;

    /** The endpoint of the peer, which never answers. */
    private static ServerSocket peer;

    private static final Map<String, String> TOKENS = new HashMap<>();

    @BeforeAll
    static void start() throws IOException {
        peer = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        site = EmbeddedCluster.builder(3).auth(CheapHashes.SETTINGS).start();
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(site.channel(0));
        addUser(auth, "root");
        addUser(auth, "reader", permission(Permission.Type.READ, "carts/", "carts0"));
        addUser(auth, "ada", permission(Permission.Type.READWRITE, "carts/ada", ""));
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        for (String user : List.of("root", "reader", "ada")) {
            AuthenticateRequest logIn = AuthenticateRequest.newBuilder()
                    .setName(user)
                    .setPassword(PASSWORD)
                    .build();
            TOKENS.put(user, auth.authenticate(logIn).getToken());
        }
        share("carts/");
    }

    @AfterAll
    static void close() throws IOException {
        site.close();
        peer.close();
    }

    private static Permission permission(Permission.Type type, String key, String end) {
        return Permission.newBuilder()
                .setPermType(type)
                .setKey(copyFromUtf8(key))
                .setRangeEnd(copyFromUtf8(end))
                .build();
    }

    private static void addUser(AuthGrpc.AuthBlockingStub auth, String name, Permission... permissions) {
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(PASSWORD)
                .build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
        for (Permission permission : permissions) {
            auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName(name)
                    .setPerm(permission)
                    .build());
        }
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(name)
                .setRole(name)
                .build());
    }

    private static Channel as(String user, int node) {
        return with(site.channel(node), "token", TOKENS.get(user));
    }

    private static Channel with(Channel channel, String name, String value) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static SharesGrpc.SharesBlockingStub shares(String user, int node) {
        return SharesGrpc.newBlockingStub(as(user, node)).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static ChangeShareRequest.Builder join(String prefix) {
        return ChangeShareRequest.newBuilder()
                .setPrefix(copyFromUtf8(prefix))
                .setJoin(Join.newBuilder()
                        .setSite("a")
                        .addPeers(Peer.newBuilder().setSite("b").addEndpoints("127.0.0.1:" + peer.getLocalPort())));
    }

    private static ShareStatusResponse share(String prefix) {
        return shares("root", 0).change(join(prefix).build());
    }

    private static List<String> prefixes(ShareStatusResponse status) {
        return status.getSharesList().stream()
                .map(each -> each.getShare().getPrefix().toStringUtf8())
                .toList();
    }

    private static PullRequest.Builder pull(String prefix) {
        return PullRequest.newBuilder()
                .setPrefix(copyFromUtf8(prefix))
                .setSite("b")
                .setOrigin(77)
                .setRetentionMillis(Duration.ofDays(7).toMillis())
                .setKnown(Peer.newBuilder().setSite("a"));
    }

    private static PullRequest.Builder pullAfter(Page page) {
        return pull(page.getPrefix().toStringUtf8())
                .setKnown(Peer.newBuilder()
                        .setSite("a")
                        .setClusterId(page.getClusterId())
                        .setOrigin(page.getOrigin())
                        .setPosition(page.getUpTo()));
    }

    private static List<String> keys(Page page) {
        return page.getRowsList().stream()
                .map(row -> row.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void change_byRootOnly_answersWithTheRecordAndALinkForEachPeer() {
        assertThatThrownBy(() -> shares("reader", 1).change(join("change/").build()))
                .hasMessageContaining(DENIED);

        ShareStatusResponse status = share("change/");

        assertThat(prefixes(status)).contains("change/");
        assertThat(status.getSharesList())
                .allSatisfy(each -> assertThat(each.getLinksList())
                        .extracting(PeerLink::getSite)
                        .containsExactly("b"));
    }

    @Test
    void change_invalid_isRejectedWithItsReasonAndSharesNothing() {
        ChangeShareRequest.Builder endpoint = join("bad/");
        endpoint.getJoinBuilder().getPeersBuilder(0).setEndpoints(0, "ftp://127.0.0.1:" + peer.getLocalPort());
        ChangeShareRequest.Builder rule = join("bad/");
        rule.getJoinBuilder().setRuleValue(9);
        ChangeShareRequest.Builder keys = join("bad/");
        keys.getJoinBuilder().setKeysValue(9);
        ChangeShareRequest.Builder name = join("bad/");
        name.getJoinBuilder().setSite("two words");
        ChangeShareRequest.Builder retention = join("bad/");
        retention.getJoinBuilder().setRetentionMillis(-1);

        Map.of(
                        endpoint,
                        "ftp://",
                        rule,
                        "rule",
                        keys,
                        "existing keys",
                        name,
                        "name",
                        retention,
                        "retention",
                        join("bad/").clearChange(),
                        "change",
                        join(""),
                        "prefix")
                .forEach((request, reason) -> assertThatThrownBy(
                                () -> shares("root", 1).change(request.build()))
                        .hasMessageContaining("lockstep: ")
                        .hasMessageContaining(reason));

        assertThat(prefixes(shares("root", 1).status(ShareStatusRequest.getDefaultInstance())))
                .doesNotContain("bad/", "");
    }

    @Test
    void status_showsAndProbesOnlyWhatTheCallerMayRead() {
        share("hidden/");
        Calls.put(as("root", 0), "hidden/1", "x");
        ShareStatusRequest all = ShareStatusRequest.getDefaultInstance();
        Function<String, ShareStatusRequest> probe =
                prefix -> all.toBuilder().setProbePrefix(copyFromUtf8(prefix)).build();

        assertThat(prefixes(shares("root", 1).status(all))).contains("carts/", "hidden/");
        assertThat(prefixes(shares("reader", 1).status(all))).containsExactly("carts/");
        assertThat(prefixes(shares("ada", 1).status(all))).isEmpty();
        assertThatThrownBy(() -> SharesGrpc.newBlockingStub(site.channel(1)).status(all))
                .hasMessageContaining("user name is empty");
        assertThat(shares("root", 2).status(probe.apply("hidden/")).getHasProbedKeys())
                .isTrue();
        assertThat(shares("root", 2).status(probe.apply("hidden.")).getHasProbedKeys())
                .isFalse();
        assertThatThrownBy(() -> shares("reader", 2).status(probe.apply("hidden/")))
                .hasMessageContaining(DENIED);
    }

    @Test
    void partitionedMember_answersASerializableStatusButNoPull() {
        int follower = (site.awaitLeader() + 1) % 3;
        ShareStatusRequest.Builder status = ShareStatusRequest.newBuilder();
        assertThat(prefixes(shares("reader", follower).status(status.build()))).contains("carts/");
        site.isolate(follower);
        try {
            assertThat(prefixes(shares("reader", follower)
                            .status(status.setSerializable(true).build())))
                    .contains("carts/");
            assertThatThrownBy(() -> shares("reader", follower)
                            .withDeadlineAfter(1, TimeUnit.SECONDS)
                            .pull(pull("carts/").build()))
                    .isInstanceOf(StatusRuntimeException.class);
        } finally {
            site.recover();
        }
    }

    @Test
    void pull_atAnotherMember_hasEachAcknowledgedWriteWithTheWallClock() {
        share("pull/");
        Page page = shares("root", 0).pull(pull("pull/").build()).getPage();
        for (int i = 0; i < 9; i++) {
            long beforeMillis = System.currentTimeMillis();
            Calls.put(as("root", i % 3), "pull/" + i, "x");

            page = shares("root", (i + 1) % 3).pull(pullAfter(page).build()).getPage();

            assertThat(keys(page)).containsExactly("pull/" + i);
            assertThat(page.getRows(0).getVersions(0).getClockMicros()).isGreaterThanOrEqualTo(beforeMillis * 1_000);
        }
    }

    @Test
    void everyKindOfWrite_carriesTheWallClock() {
        share("clock/");
        ByteString key = copyFromUtf8("clock/1");
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key);
        RequestOp.Builder step = RequestOp.newBuilder().setRequestPut(put);
        List<Consumer<KVGrpc.KVBlockingStub>> writes = List.of(
                kv -> kv.txn(TxnRequest.newBuilder().addSuccess(step).build()),
                kv -> kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build()),
                kv -> kv.put(put.setAck(Ack.ACK_ACCEPTED).build()));
        for (Consumer<KVGrpc.KVBlockingStub> write : writes) {
            PullRequest next = pullAfter(
                            shares("root", 0).pull(pull("clock/").build()).getPage())
                    .build();
            long earlierMillis = System.currentTimeMillis();
            await().pollInterval(Duration.ofMillis(1)).until(() -> System.currentTimeMillis() > earlierMillis);

            write.accept(Calls.kv(as("root", 0)));

            Page page = await().atMost(SiteCalls.TIMEOUT)
                    .until(() -> shares("root", 0).pull(next).getPage(), each -> each.getRowsCount() > 0);
            assertThat(page.getRows(0).getVersions(0).getClockMicros()).isGreaterThan(earlierMillis * 1_000 + 999);
        }
    }

    @Test
    void pull_withoutNews_waitsAndIsAnsweredWithinItsDeadline() {
        share("idle/");
        Page first = shares("root", 1).pull(pull("idle/").build()).getPage();
        long begunNanos = System.nanoTime();

        Page page = shares("root", 1)
                .pull(pullAfter(first).setWaitMillis(Long.MAX_VALUE).build())
                .getPage();

        assertThat(page.getRowsList()).isEmpty();
        assertThat(page.getComplete()).isTrue();
        assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isGreaterThanOrEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void pullAndConflicts_needThePermissionsOfTheirKeys() {
        ConflictsRequest own =
                ConflictsRequest.newBuilder().setKey(copyFromUtf8("carts/ada")).build();
        ConflictsRequest all =
                own.toBuilder().setRangeEnd(copyFromUtf8("carts0")).build();
        NextConflictsRequest next = NextConflictsRequest.newBuilder()
                .setKey(all.getKey())
                .setRangeEnd(all.getRangeEnd())
                .build();
        ResolveRequest resolve = ResolveRequest.newBuilder()
                .setKey(own.getKey())
                .addReplaces(VersionId.newBuilder().setOrigin(1).setNumber(1))
                .build();

        assertThat(shares("reader", 1).pull(pull("carts/").build()).getPage().getSite())
                .isEqualTo("a");
        assertThatThrownBy(() -> shares("ada", 1).pull(pull("carts/").build())).hasMessageContaining(DENIED);
        assertThat(shares("ada", 1).conflicts(own).getConflictsList()).isEmpty();
        assertThatThrownBy(() -> shares("ada", 1).conflicts(all)).hasMessageContaining(DENIED);
        assertThat(shares("reader", 1).nextConflicts(next).getConflictsList()).isEmpty();
        assertThatThrownBy(() -> shares("ada", 1).nextConflicts(next)).hasMessageContaining(DENIED);
        assertThat(shares("ada", 1).resolve(resolve).getSucceeded()).isFalse();
        assertThatThrownBy(() -> shares("reader", 1).resolve(resolve)).hasMessageContaining(DENIED);
    }

    @Test
    void reads_withInvalidFields_areRejected() {
        SharesGrpc.SharesBlockingStub root = shares("root", 1);
        ByteString key = copyFromUtf8("carts/ada");

        assertThatThrownBy(() -> root.pull(pull("carts/").setWaitMillis(-1).build()))
                .hasMessageContaining("wait_millis is -1");
        assertThatThrownBy(() -> root.conflicts(ConflictsRequest.getDefaultInstance()))
                .hasMessageContaining("key is not provided");
        assertThatThrownBy(() -> root.conflicts(
                        ConflictsRequest.newBuilder().setKey(key).setLimit(-1).build()))
                .hasMessageContaining("limit is -1");
        assertThatThrownBy(() ->
                        root.resolve(ResolveRequest.newBuilder().setKey(key).build()))
                .hasMessageContaining("replaces");
        assertThatThrownBy(() -> root.resolve(ResolveRequest.newBuilder()
                        .setKey(key)
                        .addReplaces(VersionId.getDefaultInstance())
                        .setDelete(true)
                        .setValue(key)
                        .build()))
                .hasMessageContaining("a deletion has no value");
    }

    @Test
    void ackSites_inMetadata_namesTheCutPeerAndRefusesAnOrdinaryKey() {
        share("cut/");
        shares("root", 0)
                .change(ChangeShareRequest.newBuilder()
                        .setPrefix(copyFromUtf8("cut/"))
                        .setLinks(SetLinks.newBuilder().setCut(true))
                        .build());
        Channel sites = with(as("root", 0), "lockstep-ack", "sites");

        PutResponse put = Calls.kv(sites).put(putRequest("cut/1"));

        assertThat(put.getHeader().getAckMissingSitesList()).containsExactly("b");
        assertThatThrownBy(() -> Calls.put(sites, "stock/1", "x"))
                .hasMessageContaining(KvError.ACK_WITHOUT_SITES.text());
        assertThat(Calls.get(sites, "stock/1")).isEmpty();
    }

    @Test
    void status_asJson_hasTheRecord() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(site.endpoint(1) + "/v3/share/status"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", TOKENS.get("reader"))
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();

        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("\"prefix\":\"Y2FydHMv\"", "\"site\":\"a\"");
    }
}
