package io.lockstep.cli.command;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.Site;
import io.lockstep.proto.host.TlsPolicy;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a command logs in at other sites. */
public class OtherSiteLogInOptions {
    @Option(
            names = "--other-user",
            paramLabel = "NAME[:PASSWORD]",
            description = "The user to log in as at the other site. Default: the same as at this site.")
    @Nullable
    String user;

    @Option(
            names = "--other-cacert",
            paramLabel = "FILE",
            description =
                    "The CA certificate for the other site. Without any of the three files, those of this site are"
                            + " used.")
    @Nullable
    String ca;

    @Option(names = "--other-cert", paramLabel = "FILE", description = "The client certificate for the other site.")
    @Nullable
    String certificate;

    @Option(names = "--other-key", paramLabel = "FILE", description = "The private key of --other-cert.")
    @Nullable
    String key;

    /** Returns the endpoints as {@code --endpoints} takes them. */
    public static String urls(List<Endpoint> endpoints) {
        return endpoints.stream().map(Endpoint::url).collect(Collectors.joining(","));
    }

    /** Returns the endpoints that the command may use, among those that a site has stored for another one. */
    public List<Endpoint> usable(List<Endpoint> stored, ConnectionOptions here, Console console) {
        TlsPolicy policy = hasOwnFiles() ? new TlsPolicy(true, List.of()) : here.policy(console);
        return policy.usable(stored.stream().map(Endpoint::url).toList()).stream()
                .map(Endpoint::parse)
                .toList();
    }

    /** Says why none of these endpoints is {@link #usable}. */
    public static String skipped(List<Endpoint> stored) {
        return TlsPolicy.skipped(stored.stream().map(Endpoint::url).toList());
    }

    /**
     * Connects to a site that is listed in this site's status.
     *
     * @throws CommandFailed if all its endpoints would be plain text
     */
    public KvClient open(Site other, ConnectionOptions connection, Console console) {
        List<Endpoint> usable = usable(other.endpoints(), connection, console);
        if (usable.isEmpty() && !other.endpoints().isEmpty()) {
            throw new CommandFailed(skipped(other.endpoints()) + remedy());
        }
        return open(urls(usable), connection, console);
    }

    /** Returns the end of the error for a site that has no usable endpoint. */
    String remedy() {
        return "";
    }

    private boolean hasOwnFiles() {
        return ca != null || certificate != null || key != null;
    }

    /** Connects to these endpoints. */
    public KvClient open(String where, ConnectionOptions here, Console console) {
        return connection(where, here).open(console, false);
    }

    /** Returns the options that reach these endpoints. */
    public ConnectionOptions connection(String where, ConnectionOptions here) {
        ConnectionOptions there = new ConnectionOptions();
        there.endpoints = where;
        there.timeout = here.timeout;
        there.etcdctl.inherit(here.etcdctl);
        boolean ownFiles = hasOwnFiles();
        there.ca = ownFiles ? ca : here.ca;
        there.certificate = ownFiles ? certificate : here.certificate;
        there.key = ownFiles ? key : here.key;
        int colon = user == null ? -1 : user.indexOf(':');
        there.user = user == null ? here.user : colon < 0 ? user : user.substring(0, colon);
        there.password = user == null ? here.password : colon < 0 ? null : user.substring(colon + 1);
        return there;
    }
}
