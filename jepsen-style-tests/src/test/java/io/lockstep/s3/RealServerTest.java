package io.lockstep.s3;

import static io.lockstep.jepsen.archive.S3Server.BUCKET;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.util.concurrent.RateLimiter;
import io.lockstep.fixtures.TestCa;
import io.lockstep.jepsen.archive.S3Server;
import io.lockstep.node.archive.store.Store;
import io.lockstep.node.base.relay.TcpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.services.s3.model.ObjectLockLegalHoldStatus;

/** The store against MinIO over TLS. */
@Tag("full")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RealServerTest {
    private static final TcpRelay.Gate OPEN = bytes -> {};
    private static S3Server server;

    private final Map<String, String> variables = server.variables();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> tunnels = new CopyOnWriteArrayList<>();
    private final CountDownLatch end = new CountDownLatch(1);
    private String config = "";
    private Duration silence = StallDetectingHttpClient.SILENCE;

    @BeforeAll
    static void start(@TempDir Path temp) throws Exception {
        System.setProperty("aws.disableEc2Metadata", "true");
        server = new S3Server(temp, temp);
    }

    @AfterEach
    void close() throws Exception {
        end.countDown();
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @AfterAll
    static void stop() {
        System.clearProperty("aws.disableEc2Metadata");
        if (server != null) {
            server.close();
        }
    }

    private Store open(String url) throws IOException {
        ProfileFile file = ProfileFile.builder()
                .type(ProfileFile.Type.CONFIGURATION)
                .content(config)
                .build();
        Store store = new S3Store(S3Url.parse(URI.create(url)), () -> new AwsSettings(variables, () -> file), silence);
        opened.add(store);
        return store;
    }

    private void assertWorks(String url) throws IOException {
        Store store = open(url);
        store.put("k", new byte[] {7});
        assertThat(store.get("k").orElseThrow()).containsExactly(7);
        store.delete("k");
        assertThat(store.get("k")).isEmpty();
    }

    private String failureAt(String url) throws IOException {
        Store store = open(url);
        String message = catchThrowableOfType(IOException.class, () -> store.list("", "", 1))
                .getMessage();
        assertThat(message).hasLineCount(1);
        return message;
    }

    private int relay(TcpRelay.GateSelector gateSelector) throws IOException {
        TcpRelay relay = new TcpRelay(new InetSocketAddress("127.0.0.1", 0), server.address, gateSelector);
        opened.add(relay);
        return relay.port();
    }

    private Store behind(TcpRelay.Gate up, TcpRelay.Gate down) throws IOException {
        int port = relay(accepted -> Optional.of(new TcpRelay.Gates(up, down)));
        return open("s3://backups/link?region=test&endpoint=https://127.0.0.1:" + port);
    }

    /** Leads every tunnel to the server, if its request has this text. Returns HOST:PORT. */
    private String proxy(String required, String refusal) throws IOException {
        return "127.0.0.1:"
                + relay(accepted -> {
                    String request = head(accepted);
                    boolean isAllowed = request.contains(required);
                    tunnels.add(request.split(" ")[1]);
                    accepted.getOutputStream()
                            .write(("HTTP/1.1 "
                                            + (isAllowed
                                                    ? "200 OK"
                                                    : refusal
                                                            + "\r\nProxy-Authenticate: Basic realm=\"x\"\r\nConnection: close\r\nContent-Length: 0")
                                            + "\r\n\r\n")
                                    .getBytes(UTF_8));
                    return isAllowed ? Optional.of(new TcpRelay.Gates(OPEN, OPEN)) : Optional.empty();
                });
    }

    private static String head(Socket socket) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int next;
                text.indexOf("\r\n\r\n") < 0 && (next = socket.getInputStream().read()) >= 0; ) {
            text.append((char) next);
        }
        return text.toString();
    }

    @Test
    void objects_moreThanOnePage_areListed() throws IOException {
        Store store = open("s3://backups/many?region=test&endpoint=" + server.endpoint());
        for (int i = 1000; i < 2010; i++) {
            store.put("a/" + i, new byte[0]);
        }
        store.put("b/one", new byte[1]);
        server.owner.putObject(put -> put.bucket(BUCKET).key("manyfold/other"), RequestBody.empty());

        assertThat(store.list("", "", 10)).containsOnlyKeys("a/", "b/");
        assertThat(store.list("a/", "", 2000)).hasSize(1010).containsEntry("2009", 0L);
        assertThat(store.list("a/", "1497-", 2)).containsOnlyKeys("1498", "1499");
    }

    @Test
    void wrongBucketRegionOrCredentials_giveOneClearLine() throws IOException {
        assertThat(failureAt(server.url("typo")))
                .isEqualTo("the bucket typo does not exist: create it, or correct the URL");
        assertThat(failureAt(server.url(BUCKET).replace("=test", "=eu-1")))
                .endsWith("is in another region: use the URL '" + server.url(BUCKET) + "'");
        variables.put("AWS_SECRET_ACCESS_KEY", "mistyped");
        assertThat(failureAt(server.url(BUCKET)))
                .contains("refuses the credentials")
                .doesNotContain("mistyped");
        variables.put("AWS_ACCESS_KEY_ID", "unknown");
        assertThatThrownBy(() -> open(server.url(BUCKET)).put("large", new byte[9 << 20]))
                .hasMessageContaining("refuses the credentials");
    }

    @Test
    void privateAuthority_isAskedForAndTrusted(@TempDir Path temp) throws Exception {
        variables.remove("AWS_CA_BUNDLE");
        assertThat(failureAt(server.url(BUCKET))).contains("not trusted: set AWS_CA_BUNDLE");

        config = "[default]\nca_bundle = " + server.caBundle;
        assertWorks(server.url(BUCKET));

        variables.put("AWS_CA_BUNDLE", temp + "/ca.pem");
        assertThat(failureAt(server.url(BUCKET))).contains("AWS_CA_BUNDLE must name a PEM file", "ca.pem");
        Path other = new TestCa("authority").writeTo(temp.resolve("ca.pem"));
        assertThat(failureAt(server.url(BUCKET))).contains("add the authority's certificate to " + other);

        Store running = open(server.url(BUCKET));
        assertThatThrownBy(() -> running.put("renewed", new byte[1])).hasMessageContaining("not trusted");
        Files.write(other, Files.readAllBytes(server.caBundle));
        running.put("renewed", new byte[1]);
    }

    @Test
    void profile_namesEverything_alsoARole() throws IOException {
        variables.clear();
        variables.put("AWS_PROFILE", "archive");
        config = """
                [profile keys]
                aws_access_key_id = %s
                aws_secret_access_key = %s
                [profile archive]
                role_arn = arn:aws:iam::111111111111:role/archive
                source_profile = keys
                region = test
                ca_bundle = %s
                endpoint_url = %s
                """.formatted(S3Server.KEY_ID, S3Server.SECRET, server.caBundle, server.endpoint());
        variables.put("HTTPS_PROXY", proxy("CONNECT 127.0.0.1:", "403 No"));

        assertWorks("s3://backups/prod");
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "path", "virtual"})
    void addressingStyle_ofUrlOrProfile_choosesTheHost(String style) throws IOException {
        variables.put("https_proxy", "http://" + proxy("CONNECT", ""));
        variables.put("AWS_ENDPOINT_URL_S3", "https://" + S3Server.DOMAIN);

        assertWorks("s3://backups/prod?region=test&addressing_style=" + style);
        config = "[default]\ns3 =\n  addressing_style = " + style;
        assertWorks("s3://backups/prod?region=test");

        assertThat(tunnels).containsOnly((style.equals("virtual") ? "backups." : "") + "s3.test:443");
    }

    @Test
    void certificate_ofAnotherHost_isRefused() throws IOException {
        variables.put("https_proxy", proxy("CONNECT", ""));

        assertThat(failureAt("s3://backups?region=test&endpoint=https://other.test"))
                .contains("use a host name that it lists");
    }

    @Test
    void proxy_thatWantsAPassword_getsItOrIsNamed() throws IOException {
        String proxy = proxy(Base64.getEncoder().encodeToString("ada:p@ss+1".getBytes(UTF_8)), "407 Who");
        variables.put("HTTPS_PROXY", "http://ada:mistyped@" + proxy);
        assertThat(failureAt(server.url(BUCKET)))
                .startsWith("the proxy http://" + proxy + " answers with status 407")
                .doesNotContain("mistyped");

        variables.put("HTTPS_PROXY", "http://ada:p%40ss+1@" + proxy);
        assertWorks(server.url(BUCKET));
    }

    @Test
    void proxy_thatRefuses_isNamedAndCanBeBypassed() throws IOException {
        variables.put("HTTPS_PROXY", proxy("nothing", "403 No"));
        assertThat(failureAt(server.url(BUCKET))).contains("the proxy", "status 403", "NO_PROXY");

        variables.put("NO_PROXY", "127.0.0.1");
        assertWorks(server.url(BUCKET));
    }

    @Test
    void versionedBucket_losesTheVersionsOfDeletedObjects_unlessTheyAreLocked() throws IOException {
        server.owner.createBucket(create -> create.bucket("versioned").objectLockEnabledForBucket(true));
        Store store = open(server.url("versioned"));
        for (String name : List.of("a", "a", "a-locked")) {
            store.put(name, new byte[1]);
        }
        server.owner.putObjectLegalHold(put -> put.bucket("versioned")
                .key("prod/a-locked")
                .legalHold(hold -> hold.status(ObjectLockLegalHoldStatus.ON)));

        store.delete("a-locked");
        store.delete("a");

        assertThat(store.list("", "", 10)).isEmpty();
        var left = server.owner.listObjectVersions(list -> list.bucket("versioned"));
        assertThat(left.versions()).extracting(each -> each.key()).containsExactly("prod/a-locked");
        assertThat(left.deleteMarkers()).extracting(each -> each.key()).containsExactly("prod/a-locked");
    }

    /** Holds up the connection that carries the first megabyte, for good. */
    private TcpRelay.Gate stallingOnce(CountDownLatch stalled) {
        AtomicLong passed = new AtomicLong();
        return bytes -> {
            if (passed.addAndGet(bytes) > 1 << 20 && stalled.getCount() > 0) {
                stalled.countDown();
                end.await();
            }
        };
    }

    @Test
    void uploadAndDownload_thatStall_areEndedAndRepeated() throws IOException {
        silence = Duration.ofSeconds(1);
        CountDownLatch up = new CountDownLatch(1);
        CountDownLatch down = new CountDownLatch(1);
        Store store = behind(stallingOnce(up), stallingOnce(down));

        store.put("large", new byte[9 << 20]);

        assertThat(store.get("large").orElseThrow().length).isEqualTo(9 << 20);
        assertThat(up.getCount() + down.getCount()).isZero();
    }

    @Test
    void link_thatIsSlow_takesItsTime() throws IOException {
        silence = Duration.ofSeconds(1);
        RateLimiter up = RateLimiter.create(1 << 20);
        RateLimiter down = RateLimiter.create(1 << 20);
        Store store = behind(up::acquire, down::acquire);

        store.put("slow", new byte[4 << 20]);

        assertThat(store.get("slow").orElseThrow().length).isEqualTo(4 << 20);
    }

    @Test
    void server_thatIsSilent_isNamed() throws IOException {
        silence = Duration.ofMillis(200);
        int port = relay(accepted -> Optional.of(new TcpRelay.Gates(OPEN, bytes -> end.await())));

        assertThat(failureAt("s3://backups?endpoint=https://127.0.0.1:" + port))
                .contains("127.0.0.1:" + port + " does not answer: the connection made no progress");
    }

    @Test
    void close_duringAStalledUpload_endsIt() throws Exception {
        silence = Duration.ofHours(1);
        CountDownLatch stalled = new CountDownLatch(1);
        Store store = behind(stallingOnce(stalled), OPEN);
        var upload = CompletableFuture.supplyAsync(
                () -> catchThrowableOfType(IOException.class, () -> store.put("large", new byte[9 << 20])),
                task -> new Thread(task).start());
        stalled.await();

        store.close();

        assertThat(upload.get()).isNotNull();
    }
}
