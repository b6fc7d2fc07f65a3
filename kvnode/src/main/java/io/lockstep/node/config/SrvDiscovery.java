package io.lockstep.node.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the first members in the SRV records of a domain, as etcd does.
 *
 * <p>The records contain no member names, yet all first members must compute the same ids. So each is named after its
 * address until it has started and published its own name (see {@link Founding#nameIn}).
 */
final class SrvDiscovery {
    /** Looks up SRV records in DNS. */
    interface Records {
        /**
         * Returns {@code host:port} of each SRV record of the name, if there are any.
         *
         * @throws ConfigException if DNS does not answer
         */
        List<String> of(String name);
    }

    private SrvDiscovery() {}

    /**
     * @param suffix distinguishes the clusters of one domain; may be empty
     * @throws ConfigException if there are no records, or none for this node
     */
    static InitialMembers find(String domain, String suffix, HostPort advertised, Records records) {
        String setting = Settings.DISCOVERY_SRV.name();
        String service = "_etcd-server" + (advertised.tls() ? "-ssl" : "");
        Map<String, HostPort> members = new TreeMap<>();
        for (String scheme : List.of("https", "http")) {
            String name = recordName(scheme.equals("https") ? "_etcd-server-ssl" : "_etcd-server", suffix, domain);
            for (String record : records.of(name)) {
                HostPort member = HostPort.parse(setting, scheme + "://" + record);
                // If an address is listed for both http and https, keep the scheme that this node uses.
                members.merge(member.authority(), member, (a, b) -> a.tls() == advertised.tls() ? a : b);
            }
        }
        List<HostPort> own = members.containsValue(advertised)
                ? List.of(advertised)
                : members.values().stream()
                        .filter(member -> isSamePort(member, advertised))
                        .toList();
        if (own.size() != 1) {
            throw ConfigException.of(
                    setting,
                    domain,
                    "needs one SRV record " + recordName(service, suffix, domain) + " for this member, " + advertised
                            + ", and has " + (members.isEmpty() ? "no records" : members.values())
                            + ": correct the records or --initial-advertise-peer-urls");
        }
        return new InitialMembers(members, own.get(0));
    }

    private static String recordName(String service, String suffix, String domain) {
        return service + (suffix.isEmpty() ? "" : "-" + suffix) + "._tcp." + domain;
    }

    private static boolean isSamePort(HostPort a, HostPort b) {
        return a.tls() == b.tls() && a.port() == b.port() && !Collections.disjoint(addresses(a), addresses(b));
    }

    private static List<InetAddress> addresses(HostPort url) {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            Collections.addAll(addresses, InetAddress.getAllByName(url.host()));
        } catch (UnknownHostException e) {
            // Another member's host name may resolve only once that member has started.
        }
        return addresses;
    }
}
