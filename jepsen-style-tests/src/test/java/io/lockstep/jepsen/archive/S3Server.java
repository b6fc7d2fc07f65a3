package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.TestCa;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.jepsen.run.MachineRequirements;
import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** MinIO on 127.0.0.1, with TLS and a private authority, behind a relay that can be slow, hang, or refuse. MINIO_BIN names the program. */
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String KEY_ID = "tester";
    public static final String SECRET = "only-for-tests";

    /** A name that only a test's proxy knows. The bucket may be a part of it. */
    public static final String DOMAIN = "s3.test";

    /** Long enough for processes with wrong clocks. */
    private static final TestCa.Validity VALIDITY = new TestCa.Validity(Duration.ofDays(7), Duration.ofDays(7));

    public enum Condition {
        HEALTHY,
        SLOW,
        HANGS,
        REFUSES
    }

    public volatile Condition condition = Condition.HEALTHY;

    public final InetSocketAddress address = new InetSocketAddress("127.0.0.1", TestPortAllocator.take());
    public final Path caBundle;
    public final S3Client owner;

    private final Path folder;
    private final Path trustStore;
    private final ServerProcess process;
    private final TcpRelay relay;
    private final List<String> properties = new ArrayList<>();

    /** @param folder for the certificates and the log */
    public S3Server(Path data, Path folder) throws Exception {
        String program = System.getenv("MINIO_BIN");
        MachineRequirements.require(program != null, "MINIO_BIN does not name MinIO's server");
        this.folder = folder;
        TestCa authority = new TestCa("authority", VALIDITY);
        caBundle = authority.writeTo(folder.resolve("ca.pem"));
        trustStore = folder.resolve("ca.p12");
        try (OutputStream out = Files.newOutputStream(trustStore)) {
            authority.trustStore().store(out, SECRET.toCharArray());
        }
        Path certificates = Files.createDirectories(folder.resolve("certificates"));
        authority
                .issue("store", "127.0.0.1", DOMAIN, "*." + DOMAIN)
                .writeTo(certificates.resolve("public.crt"), certificates.resolve("private.key"));
        owner = owner(authority);
        ProcessBuilder minio = new ProcessBuilder(
                program,
                "server",
                "--address=127.0.0.1:" + address.getPort(),
                "--certs-dir=" + certificates,
                data + "/minio");
        minio.environment().clear();
        minio.environment()
                .putAll(Map.of(
                        "HOME",
                        folder.toString(),
                        "MINIO_ROOT_USER",
                        KEY_ID,
                        "MINIO_ROOT_PASSWORD",
                        SECRET,
                        "MINIO_SITE_REGION",
                        "test",
                        "MINIO_DOMAIN",
                        DOMAIN,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off"));
        relay = new TcpRelay(
                new InetSocketAddress("127.0.0.1", 0),
                address,
                accepted -> condition == Condition.REFUSES
                        ? Optional.empty()
                        : Optional.of(new TcpRelay.Gates(this::pass, this::pass)));
        process = ServerProcess.start(minio, folder.resolve("s3.log"));
        if (!process.awaitReady(this::createBucket, Duration.ofMinutes(2))) {
            close();
            throw new AssertionError(process.logTail());
        }
    }

    private S3Client owner(TestCa authority) throws Exception {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authority.trustStore());
        return S3Client.builder()
                .endpointOverride(URI.create("https://127.0.0.1:" + address.getPort()))
                .region(Region.of("test"))
                .credentialsProvider(() -> AwsBasicCredentials.create(KEY_ID, SECRET))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .httpClientBuilder(Apache5HttpClient.builder()
                        .useIdleConnectionReaper(false)
                        .proxyConfiguration(ProxyConfiguration.builder()
                                .useEnvironmentVariableValues(false)
                                .build())
                        .tlsTrustManagersProvider(trust::getTrustManagers))
                .build();
    }

    private boolean createBucket() {
        try {
            owner.createBucket(create -> create.bucket(BUCKET));
            return true;
        } catch (SdkException notYet) {
            return false;
        }
    }

    /** Until it is closed. These credentials are the first that a store looks for, so it searches nowhere else. */
    S3Server trustedByThisJvm() throws GeneralSecurityException {
        Map.of(
                        "aws.accessKeyId",
                        KEY_ID,
                        "aws.secretAccessKey",
                        SECRET,
                        "javax.net.ssl.trustStore",
                        trustStore.toString(),
                        "javax.net.ssl.trustStorePassword",
                        SECRET)
                .forEach((name, value) -> {
                    properties.add(name);
                    System.setProperty(name, value);
                });
        // While one thread loads another trust store, the JDK gives other threads the previous one.
        TrustManagerFactory.getInstance("PKIX").init((KeyStore) null);
        return this;
    }

    public Map<String, String> variables() {
        return new HashMap<>(Map.of(
                "AWS_ACCESS_KEY_ID",
                KEY_ID,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_CA_BUNDLE",
                caBundle.toString(),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_CONFIG_FILE",
                folder + "/none",
                "AWS_SHARED_CREDENTIALS_FILE",
                folder + "/none"));
    }

    /** Returns the command with only this server's variables and the given ones. */
    List<String> asUser(Map<String, String> more, List<String> command) {
        List<String> words = new ArrayList<>(List.of("env", "-i"));
        variables().forEach((name, value) -> words.add(name + "=" + value));
        more.forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(command);
        return words;
    }

    private void pass(int bytes) throws InterruptedException {
        while (condition == Condition.HANGS) {
            Thread.sleep(50);
        }
        if (condition == Condition.REFUSES) {
            throw new InterruptedException("ends the connection");
        }
        Thread.sleep(condition == Condition.SLOW ? 500 + bytes / 20 : 0);
    }

    public String endpoint() {
        return "https://127.0.0.1:" + relay.port();
    }

    public String url(String bucket) {
        return "s3://" + bucket + "/prod?region=test&endpoint=" + endpoint();
    }

    @Override
    public void close() {
        properties.forEach(System::clearProperty);
        condition = Condition.REFUSES;
        relay.close();
        owner.close();
        assertThat(process.kill()).isTrue();
    }
}
