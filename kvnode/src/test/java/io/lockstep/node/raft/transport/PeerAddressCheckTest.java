package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.Attributes;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.transport.PeerAddressCheck.Refusal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class PeerAddressCheckTest {
    private static final InetAddress CALLER = InetAddresses.forString("10.0.0.1");

    private final Map<String, String> records = new ConcurrentHashMap<>(Map.of(
            "n1.lan", "10.0.0.1",
            "n2.lan", "10.0.0.2",
            "n1.peers.svc", "10.0.0.1",
            "n2.peers.svc", "10.0.0.2",
            "slow.lan", "10.0.0.1",
            "127.0.0.1", "127.0.0.1"));
    private final CountDownLatch slowLookup = new CountDownLatch(1);
    private final PeerAddressCheck.Dns dns = new PeerAddressCheck.Dns() {
        @Override
        public List<InetAddress> addressesOf(String host) {
            if (host.equals("slow.lan")) {
                Uninterruptibles.awaitUninterruptibly(slowLookup);
            }
            return Stream.ofNullable(records.get(host))
                    .map(InetAddresses::forString)
                    .toList();
        }

        @Override
        public Optional<String> nameOf(InetAddress address) {
            return address.equals(CALLER) ? Optional.of("n1.rack.example") : Optional.empty();
        }
    };
    private final PeerAddressCheck check = new PeerAddressCheck(dns, Duration.ofDays(1));

    @AfterEach
    void close() {
        slowLookup.countDown();
        check.close();
    }

    private static X509Certificate certificate(String... hosts) throws Exception {
        return new TestCa("ca").issue("member", hosts).certificate();
    }

    private Optional<Refusal> refusal(X509Certificate certificate, String... advertised) throws Exception {
        return check.refusal(certificate, CALLER, List.of(advertised)).get(1, TimeUnit.MINUTES);
    }

    @ParameterizedTest
    @CsvSource({
        "'',                 n1.lan,       true",
        "10.0.0.2 10.0.0.1,  n2.lan,       true",
        "10.0.0.2,           10.0.0.2,     false",
        "10.0.0.2 N1.lan,    10.0.0.2,     true",
        "gone.lan n1.lan,    n2.lan,       true",
        "slow.lan n1.lan,    n2.lan,       true",
        "n2.lan,             n1.lan,       false",
        "gone.lan,           gone.lan,     false",
        "*.rack.example,     n2.lan,       true",
        "*.example,          n2.lan,       true",
        "*.ack.example,      n1.lan,       false",
        "*.peers.svc,        n1.peers.svc, true",
        "*.peers.svc,        n2.peers.svc, false",
        "*.0.0.1,            10.0.0.1,     false"
    })
    void caller_passesOnlyIfItsCertificateLeadsToItsAddress(String hosts, String advertised, boolean passes)
            throws Exception {
        records.put("10.0.0.1", "10.0.0.1");
        X509Certificate certificate = hosts.isEmpty() ? certificate() : certificate(hosts.split(" ", -1));

        assertThat(refusal(certificate, advertised).isEmpty()).isEqualTo(passes);
    }

    @Test
    void pod_whoseRecordAppearsLate_passesAtItsNextAttempt() throws Exception {
        X509Certificate certificate = certificate("*.peers.svc");
        Refusal early = refusal(certificate, "n3.peers.svc").orElseThrow();
        assertThat(early.mayBeLateDns()).isTrue();
        assertThat(early.reason())
                .contains("CN=member does not name 10.0.0.1", "[*.peers.svc]", "--peer-skip-client-san-verification");

        records.put("n3.peers.svc", "10.0.0.1");

        assertThat(refusal(certificate, "n3.peers.svc")).isEmpty();
    }

    @Test
    void refusal_ofAHostThatIsNotCertified_orAfterTheDelay_isNotBlamedOnDns() throws Exception {
        X509Certificate certificate = certificate("*.peers.svc");
        assertThat(refusal(certificate, "n1.lan").map(Refusal::mayBeLateDns)).contains(false);

        try (PeerAddressCheck impatient = new PeerAddressCheck(dns, Duration.ZERO)) {
            Optional<Refusal> late = impatient
                    .refusal(certificate, CALLER, List.of("n2.peers.svc"))
                    .get(1, TimeUnit.MINUTES);
            assertThat(late.map(Refusal::mayBeLateDns)).contains(false);
        }
    }

    @Test
    void slowLookup_blocksNobody_andServesTheCallersNextAttempt() throws Exception {
        X509Certificate certificate = certificate("slow.lan");
        CompletableFuture<Optional<Refusal>> first = check.refusal(certificate, CALLER, List.of());
        assertThat(first).isNotDone();

        slowLookup.countDown();

        assertThat(first.get(1, TimeUnit.MINUTES)).isEmpty();
        assertThat(check.refusal(certificate, CALLER, List.of())).isCompletedWithValue(Optional.empty());
    }

    /** The kernel would connect to a peer on the loopback from the peer's address. No packet is sent. */
    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @CsvSource(textBlock = """
            # advertised,   certified,           peer,      source
            127.0.0.3,      127.0.0.3,           127.0.0.1, 127.0.0.3
            own.lan,        own.lan,             127.0.0.1, 127.0.0.3
            own.lan,        *.lan,               127.0.0.1, 127.0.0.3
            n1.lan own.lan, *.lan,               127.0.0.1, 127.0.0.3
            # With several interfaces, the kernel's choice stays if it is valid.
            127.0.0.3,      127.0.0.3 127.0.0.1, 127.0.0.1,
            own.lan,        own.lan other.lan,   127.0.0.1,
            # Behind NAT, the advertised address is not local.
            n1.lan,         n1.lan,              127.0.0.1,
            # The advertised address would be refused too, or can't reach the peer.
            127.0.0.3,      127.0.0.9,           127.0.0.1,
            own.lan,        own.lan,             ::1,
            """)
    void member_connectsFromItsAdvertisedAddress_onlyIfThatHelps(
            String advertised, String certified, String peer, @Nullable String source, @TempDir Path folder)
            throws Exception {
        records.putAll(Map.of("127.0.0.3", "127.0.0.3", "own.lan", "127.0.0.3", "other.lan", "127.0.0.1"));
        PeerTls tls = new PeerTls(folder.resolve("crt"), folder.resolve("key"), folder.resolve("ca"));
        new TestCa("ca")
                .issue("member", certified.split(" ", -1))
                .writeTo(folder.resolve("crt"), folder.resolve("key"));
        List<String> hosts = List.of(advertised.split(" ", -1));
        InetSocketAddress to = new InetSocketAddress(peer, 1);

        assertThat(new SourceAddressPicker(tls, hosts, dns).createSocketAddress(to, Attributes.EMPTY))
                .isEqualTo(source == null ? null : new InetSocketAddress(source, 0));
        assertThat(new SourceAddressPicker(tls.withAddressCheck(false), hosts, dns)
                        .createSocketAddress(to, Attributes.EMPTY))
                .isNull();
    }
}
