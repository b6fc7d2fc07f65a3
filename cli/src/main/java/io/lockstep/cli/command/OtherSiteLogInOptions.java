package io.lockstep.cli.command;

import io.lockstep.client.KvClient;
import io.lockstep.client.Site;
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

    /** Returns the URLs of a site, as {@code --endpoints} takes them. */
    public static String endpoints(Site site) {
        return site.endpoints().stream()
                .map(endpoint -> (endpoint.tls() ? "https://" : "http://") + endpoint)
                .collect(Collectors.joining(","));
    }

    /** Connects to a site that is listed in this site's status. */
    public KvClient open(Site other, ConnectionOptions connection, Console console) {
        return open(endpoints(other), connection, console);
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
        boolean ownFiles = ca != null || certificate != null || key != null;
        there.ca = ownFiles ? ca : here.ca;
        there.certificate = ownFiles ? certificate : here.certificate;
        there.key = ownFiles ? key : here.key;
        int colon = user == null ? -1 : user.indexOf(':');
        there.user = user == null ? here.user : colon < 0 ? user : user.substring(0, colon);
        there.password = user == null ? here.password : colon < 0 ? null : user.substring(colon + 1);
        return there;
    }
}
