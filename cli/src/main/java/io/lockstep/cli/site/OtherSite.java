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

/** How a command that needs two sites reaches the second one. */
final class OtherSite {
    @Option(
            names = "--other-endpoints",
            paramLabel = "HOST:PORT[,...]",
            description = "Client ports of the other site. Default: those that this site knows.")
    @Nullable
    String endpoints;

    @Option(
            names = "--other-user",
            paramLabel = "NAME[:PASSWORD]",
            description = "Who calls there. This and the files below are, by default, those for this site.")
    @Nullable
    String user;

    @Option(names = "--other-cacert", paramLabel = "FILE", description = "Who signed the certificates there.")
    @Nullable
    String ca;

    @Option(names = "--other-cert", paramLabel = "FILE", description = "The client's certificate for there.")
    @Nullable
    String certificate;

    @Option(names = "--other-key", paramLabel = "FILE", description = "Its key.")
    @Nullable
    String key;

    /** The site that this one follows, or that has taken over from it, or its only standby. */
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

    /** One that is known from the record of this one. */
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
