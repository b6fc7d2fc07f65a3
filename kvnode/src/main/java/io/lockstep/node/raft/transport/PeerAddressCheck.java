package io.lockstep.node.raft.transport;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.net.InetAddresses;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.tls.CertificateHosts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Checks that a member connects from an address that its certificate names, as etcd does.
 *
 * <p><b>Problem.</b> The CA of the members often signs for other servers too. Each of those could pose as a member.
 *
 * <p><b>Rule.</b> A certificate passes if it has no IP addresses and no DNS names, if it has the caller's IP address, or
 * if one of its names resolves to that address. A wildcard passes if it covers the name of the reverse lookup.
 *
 * <p>A wildcard also passes if it covers a host that the caller advertises, and that host resolves to the caller's
 * address. etcd lacks this rule, but it sees all PTR records of an address. Java sees only one, and a pod has one for
 * each of its services.
 *
 * <p>Any thread may call this class. It never blocks, because its own threads ask DNS.
 */
final class PeerAddressCheck implements AutoCloseable {
    /** The name of a pod gets its new address late, and Kubernetes' DNS caches the old one for 30 s. */
    static final Duration DNS_DELAY = Duration.ofMinutes(1);

    /** The names of a certificate are looked up at the same time, so that one that hangs does not delay a match. */
    private static final int THREADS = 8;

    private static final long IDLE_THREAD_SECONDS = 10;

    /** A lookup that does not fit counts as failed, and the caller tries again. */
    private static final int MAX_QUEUED_LOOKUPS = 1_024;

    /** A caller that has timed out while DNS was slow finds the match at its next attempt. */
    private static final Duration MATCH_LIFETIME = Duration.ofSeconds(10);

    private static final int MAX_CALLERS = 256;

    /** Blocking lookups, which tests replace. */
    interface Dns {
        Dns SYSTEM = new Dns() {};

        /** Returns no address if the lookup fails. */
        default List<InetAddress> addressesOf(String host) {
            try {
                return List.of(InetAddress.getAllByName(host));
            } catch (UnknownHostException e) {
                return List.of();
            }
        }

        default Optional<String> nameOf(InetAddress address) {
            return Optional.of(address.getCanonicalHostName()).filter(name -> !InetAddresses.isInetAddress(name));
        }
    }

    /**
     * Why a caller does not pass.
     *
     * @param mayBeLateDns whether the certificate names a host that the caller advertises, and DNS has not had long to
     *     learn that host's new address
     */
    record Refusal(String reason, boolean mayBeLateDns) {}

    private record Caller(InetAddress address, CertificateHosts certified, List<String> advertised) {}

    private final Dns dns;
    private final Duration dnsDelay;
    private final ThreadPoolExecutor lookups;

    /** Event loops add the checks in progress, and the threads of the lookups remove them. Their queue bounds the map. */
    private final Map<Caller, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();

    /** Failures are not cached, because the DNS record of a new pod may appear at any moment. */
    private final Cache<Caller, Boolean> matches = CacheBuilder.newBuilder()
            .expireAfterWrite(MATCH_LIFETIME)
            .maximumSize(MAX_CALLERS)
            .build();

    private final Cache<Caller, Long> firstRefusedNanos = CacheBuilder.newBuilder()
            .expireAfterAccess(DNS_DELAY)
            .maximumSize(MAX_CALLERS)
            .build();

    PeerAddressCheck(Dns dns, Duration dnsDelay) {
        this.dnsDelay = dnsDelay;
        this.dns = dns;
        this.lookups = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_THREAD_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_QUEUED_LOOKUPS),
                new DaemonThreads("peer-dns-"));
        lookups.allowCoreThreadTimeOut(true);
    }

    /** Checks the caller of an incoming call. One that was asked for no certificate passes. */
    CompletableFuture<Optional<Refusal>> refusal(Attributes call, List<String> advertised) {
        SSLSession session = call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            if (session != null && call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote) {
                return refusal((X509Certificate) session.getPeerCertificates()[0], remote.getAddress(), advertised);
            }
        } catch (SSLPeerUnverifiedException withoutCa) {
            // Only a port without a CA completes such a handshake.
        }
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * Returns why the caller is refused; empty if it passes.
     *
     * @param advertised the hosts at which the caller claims to be
     */
    CompletableFuture<Optional<Refusal>> refusal(
            X509Certificate certificate, InetAddress address, List<String> advertised) {
        Caller caller = new Caller(address, CertificateHosts.of(certificate), advertised);
        return passes(caller)
                .thenApply(passes -> passes
                        ? Optional.empty()
                        : Optional.of(new Refusal(describe(certificate, caller), mayBeLateDns(caller))));
    }

    private static String describe(X509Certificate certificate, Caller caller) {
        return "the certificate of " + certificate.getSubjectX500Principal() + " does not name "
                + InetAddresses.toAddrString(caller.address()) + ", from which that member connects (it names "
                + caller.certified() + "): add that address to the certificate, or a name that resolves to it. If a"
                + " proxy or NAT changes the address, give all members --peer-skip-client-san-verification";
    }

    private boolean mayBeLateDns(Caller caller) {
        long sinceNanos = firstRefusedNanos.asMap().computeIfAbsent(caller, first -> System.nanoTime());
        return caller.advertised().stream().anyMatch(caller.certified()::covers)
                && System.nanoTime() - sinceNanos < dnsDelay.toNanos();
    }

    private CompletableFuture<Boolean> passes(Caller caller) {
        CertificateHosts certified = caller.certified();
        if (certified.isEmpty() || certified.addresses().contains(caller.address())) {
            return CompletableFuture.completedFuture(true);
        }
        if (matches.getIfPresent(caller) != null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier = inFlight.putIfAbsent(caller, result);
        if (earlier != null) {
            return earlier;
        }
        anyOf(questionsAbout(caller)).thenAccept(passes -> {
            if (passes) {
                matches.put(caller, true);
            }
            inFlight.remove(caller);
            result.complete(passes);
        });
        return result;
    }

    private List<BooleanSupplier> questionsAbout(Caller caller) {
        CertificateHosts certified = caller.certified();
        List<BooleanSupplier> questions = new ArrayList<>();
        certified
                .namesToResolve(caller.advertised())
                .forEach(host -> questions.add(() -> dns.addressesOf(host).contains(caller.address())));
        // Java accepts a PTR record only if its name resolves to the address, so exact names gain nothing from it.
        if (certified.hasWildcard()) {
            questions.add(
                    () -> dns.nameOf(caller.address()).filter(certified::covers).isPresent());
        }
        return questions;
    }

    private CompletableFuture<Boolean> anyOf(List<BooleanSupplier> questions) {
        CompletableFuture<Boolean> any = new CompletableFuture<>();
        CompletableFuture<?>[] all = questions.stream()
                .map(question -> ask(question).thenApply(isTrue -> isTrue && any.complete(true)))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(all).whenComplete((done, failure) -> any.complete(false));
        return any;
    }

    private CompletableFuture<Boolean> ask(BooleanSupplier question) {
        try {
            return CompletableFuture.supplyAsync(question::getAsBoolean, lookups);
        } catch (RejectedExecutionException fullOrClosed) {
            return CompletableFuture.completedFuture(false);
        }
    }

    @Override
    public void close() {
        lookups.shutdownNow();
        inFlight.values().forEach(result -> result.cancel(false));
    }
}
