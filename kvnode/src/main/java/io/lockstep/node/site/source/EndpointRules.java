package io.lockstep.node.site.source;

import com.google.common.net.InetAddresses;
import io.lockstep.api.Member;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.proto.host.TlsPolicy;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides how the endpoints of another site change when its members do. Pure.
 *
 * <ul>
 *   <li>A voter's client URL is added once the same cluster has responded there. {@link TlsPolicy} decides whether
 *       it needs TLS.
 *   <li>An endpoint is dropped only if a member has given it up, the cluster no longer responds there, and every voter
 *       has another endpoint. So the address of a load balancer stays, even while it is down.
 *   <li>Nothing changes if no endpoint is a member's own address. The operator has then chosen a proxy or a tunnel, and
 *       the members' addresses may belong to other machines in this site's network.
 * </ul>
 */
public final class EndpointRules {
    /** As many as the record of a shared prefix holds. */
    private static final int MAX_ENDPOINTS = 16;

    private static final int MAX_ENDPOINT_CHARS = 512;

    private final List<String> inUse;
    private final List<List<HostPort>> voters;
    private final Set<String> ofMembers;
    private final TlsPolicy policy;

    /**
     * @param inUse valid endpoints
     * @param formerlyOfMembers endpoints that members are known to have advertised
     */
    EndpointRules(List<String> inUse, Set<String> formerlyOfMembers, List<Member> members, SiteAccess access) {
        this.inUse = inUse;
        this.voters = members.stream()
                .filter(member -> !member.getIsLearner() && member.getClientURLsCount() > 0)
                .map(member -> member.getClientURLsList().stream()
                        .flatMap(EndpointRules::parsed)
                        .toList())
                .toList();
        this.ofMembers = inUse.stream()
                .filter(endpoint -> formerlyOfMembers.contains(endpoint) || isAdvertised(endpoint))
                .collect(Collectors.toUnmodifiableSet());
        this.policy = SourceClient.policy(access, inUse);
    }

    /** Returns the endpoints in use that members advertise, or once did. */
    Set<String> ofMembers() {
        return ofMembers;
    }

    /** Returns the endpoints at which {@link #next} must know whether the cluster responds. */
    List<String> toCheck() {
        Stream<String> givenUp = inUse.stream()
                .filter(this::isGivenUp)
                .filter(endpoint -> policy.dialed().contains(resolve(endpoint)));
        return Stream.concat(unused(), givenUp).toList();
    }

    /** @param responds whether the same cluster responds at an endpoint of {@link #toCheck} */
    List<String> next(Predicate<String> responds) {
        List<String> all =
                Stream.concat(inUse.stream(), unused().filter(responds)).toList();
        List<HostPort> addresses = all.stream().map(this::address).toList();
        boolean hasAllVoters = !voters.isEmpty()
                && voters.stream().allMatch(urls -> urls.stream().anyMatch(addresses::contains));
        return all.stream()
                .filter(endpoint -> !hasAllVoters || !isGivenUp(endpoint) || responds.test(endpoint))
                .limit(Math.max(MAX_ENDPOINTS, inUse.size()))
                .toList();
    }

    private Stream<String> unused() {
        List<HostPort> used = inUse.stream().map(this::address).toList();
        // A loopback address is the default of a member's settings, and would lead to this machine.
        boolean isLocal = used.stream().allMatch(EndpointRules::isLoopback);
        List<String> advertised = voters.stream()
                .flatMap(List::stream)
                .filter(url -> !ofMembers.isEmpty() && !used.contains(url))
                .filter(url -> !url.isAnyAddress() && (isLocal || !isLoopback(url)))
                .map(HostPort::url)
                .toList();
        return policy.usable(advertised).stream().distinct().limit(MAX_ENDPOINTS);
    }

    private HostPort address(String endpoint) {
        return SourceClient.address(resolve(endpoint));
    }

    private String resolve(String endpoint) {
        return TlsPolicy.resolve(endpoint, policy.hasTlsSettings());
    }

    private boolean isGivenUp(String endpoint) {
        return ofMembers.contains(endpoint) && !isAdvertised(endpoint);
    }

    private boolean isAdvertised(String endpoint) {
        String authority = SourceClient.address(endpoint).authority();
        return voters.stream()
                .flatMap(List::stream)
                .anyMatch(url -> url.authority().equals(authority));
    }

    private static Stream<HostPort> parsed(String url) {
        try {
            return url.length() <= MAX_ENDPOINT_CHARS ? Stream.of(SourceClient.address(url)) : Stream.empty();
        } catch (IllegalArgumentException unixSocketOrInvalid) {
            return Stream.empty();
        }
    }

    private static boolean isLoopback(HostPort url) {
        String host = url.host().split("%", 2)[0];
        return host.equalsIgnoreCase("localhost")
                || (InetAddresses.isInetAddress(host)
                        && InetAddresses.forString(host).isLoopbackAddress());
    }
}
