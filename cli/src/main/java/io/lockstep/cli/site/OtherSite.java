package io.lockstep.cli.site;

import io.lockstep.cli.command.Connection;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a command connects to a second site. */
final class OtherSite {
    @Option(
            names = "--other-endpoints",
            paramLabel = "HOST:PORT[,...]",
            description = "The client addresses of the other site. Default: the addresses that this site has stored.")
    @Nullable
    String endpoints;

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

    /** Connects to {@code --other-endpoints}, or else to this site's source, successor or only standby. */
    KvClient open(SiteStatus here, Connection connection, Console console) {
        return open(endpoints == null ? endpoints(known(here)) : endpoints, connection, console);
    }

    private static Site known(SiteStatus here) {
        Optional<Site> only =
                here.standbys().size() == 1 ? Optional.of(here.standbys().get(0)) : Optional.empty();
        return here.source()
                .or(() -> only)
                .orElseThrow(() -> CommandFailed.usage("this site knows "
                        + (here.standbys().isEmpty() ? "no other site" : "several other sites")
                        + ": name one with --other-endpoints"));
    }

    private static String endpoints(Site site) {
        return site.endpoints().stream()
                .map(endpoint -> (endpoint.tls() ? "https://" : "http://") + endpoint)
                .collect(Collectors.joining(","));
    }

    /** Connects to a site that is listed in this site's status. */
    KvClient open(Site other, Connection connection, Console console) {
        return open(endpoints(other), connection, console);
    }

    KvClient open(String where, Connection here, Console console) {
        Connection there = new Connection();
        there.endpoints = where;
        there.timeout = here.timeout;
        there.etcdctl.inherit(here.etcdctl);
        boolean ownFiles = ca != null || certificate != null || key != null;
        there.ca = ownFiles ? ca : here.ca;
        there.certificate = ownFiles ? certificate : here.certificate;
        there.key = ownFiles ? key : here.key;
        int colon = user == null ? -1 : user.indexOf(':');
        there.user = user == null ? here.user : colon < 0 ? user : user.substring(0, colon);
        there.password = user == null ? here.password : colon < 0 ? null : user.substring(colon + 1);
        return there.open(console, false);
    }
}
