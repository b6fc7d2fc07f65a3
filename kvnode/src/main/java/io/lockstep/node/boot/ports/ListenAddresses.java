package io.lockstep.node.boot.ports;

import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.Ports;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.rpc.http.ExposedHttpPaths;
import io.lockstep.node.rpc.port.ClientPortConfig;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** The addresses on which a node listens, and what each of them serves. */
public record ListenAddresses(NodeConfig config) {
    /** @param whom names the users of this address in error messages */
    record Listener(String setting, String whom, HostPort url) {
        SocketAddress address() {
            return url.isUnixSocket() ? UnixDomainSocketAddress.of(url.host()) : resolved();
        }

        InetSocketAddress resolved() {
            InetSocketAddress address = new InetSocketAddress(url.host(), url.port());
            if (address.isUnresolved()) {
                throw new ConfigException(
                        "--" + setting + ": \"" + url + "\" has a host name that can't be resolved on this machine");
            }
            return address;
        }

        boolean hasOtherSchemeIn(List<Listener> listeners) {
            return url.port() != 0
                    && listeners.stream()
                            .anyMatch(other -> other.url.tls() != url.tls()
                                    && other.address().equals(address()));
        }

        /** Whether other machines can reach this address. */
        boolean isRemote() {
            return !url.isUnixSocket() && !resolved().getAddress().isLoopbackAddress();
        }
    }

    private static List<Listener> of(String setting, String whom, List<HostPort> urls) {
        return urls.stream().map(url -> new Listener(setting, whom, url)).toList();
    }

    List<Listener> clients() {
        return of("listen-client-urls", "clients", config.listenClientUrls());
    }

    List<Listener> http() {
        return of("listen-client-http-urls", "HTTP clients", config.ports().clientHttpUrls());
    }

    List<Listener> metrics() {
        return of("listen-metrics-urls", "probes", config.ports().metricsUrls());
    }

    List<Listener> peers() {
        List<HostPort> urls = Stream.concat(Stream.of(config.listenPeerUrl()), config.ports().morePeerUrls().stream())
                .toList();
        return of("listen-peer-urls", "the other members", urls);
    }

    /** Whether the client port asks for certificates, and other machines can reach no keys without one. */
    public boolean requiresClientCertificates() {
        List<Listener> withKeys =
                Stream.concat(clients().stream(), http().stream()).toList();
        return config.clientTls().flatMap(TlsFiles::trustedCa).isPresent()
                && withKeys.stream().anyMatch(each -> each.url().tls())
                && withKeys.stream().allMatch(each -> each.url().tls() || !each.isRemote());
    }

    /** The listeners that use the client port's certificate for TLS. */
    List<Listener> ofClientPort() {
        return Stream.of(clients(), http(), metrics()).flatMap(List::stream).toList();
    }

    /** Returns one listener for each socket that the node binds. */
    List<Listener> all() {
        return Stream.of(sockets(clients()), sockets(http()), sockets(metrics()), peers())
                .flatMap(List::stream)
                .toList();
    }

    /** As in etcd, a setting may name one address with both schemes. The listener with TLS then stands for both. */
    private static List<Listener> sockets(List<Listener> listeners) {
        return listeners.stream()
                .filter(each -> each.url().tls() || !each.hasOtherSchemeIn(listeners))
                .toList();
    }

    public List<ClientPortConfig.Address> clientPort() {
        Ports ports = config.ports();
        List<ClientPortConfig.Address> all = new ArrayList<>();
        all.addAll(serving(
                clients(), true, ports.clientHttpUrls().isEmpty() ? ExposedHttpPaths.ALL : ExposedHttpPaths.NONE));
        all.addAll(serving(http(), false, ExposedHttpPaths.ALL));
        all.addAll(serving(metrics(), false, ExposedHttpPaths.PROBES));
        return all;
    }

    private static List<ClientPortConfig.Address> serving(
            List<Listener> listeners, boolean grpc, ExposedHttpPaths paths) {
        return sockets(listeners).stream()
                .map(each -> new ClientPortConfig.Address(
                        each.address(), each.url().tls(), each.hasOtherSchemeIn(listeners), grpc, paths))
                .toList();
    }

    public List<RaftConfig.Listener> peerPort() {
        return peers().stream()
                .map(each -> new RaftConfig.Listener(each.resolved(), each.url().tls()))
                .toList();
    }

    /**
     * The advertised client URLs, with port 0 replaced by the port that was actually bound.
     *
     * @param bound the TCP addresses, in the order of the settings
     */
    public List<String> advertised(List<InetSocketAddress> bound) {
        Iterator<InetSocketAddress> found = bound.iterator();
        List<String> urls = new ArrayList<>();
        for (HostPort url : config.advertiseClientUrls()) {
            int port = url.isUnixSocket() || !found.hasNext() ? 0 : found.next().getPort();
            urls.add((url.port() == 0 ? new HostPort(url.host(), port, url.tls()) : url).url());
        }
        return urls;
    }
}
