package io.lockstep.cli.command;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a command connects to a second site. */
public final class OtherSiteOptions extends OtherSiteLogInOptions {
    @Option(
            names = "--other-endpoints",
            paramLabel = "HOST:PORT[,...]",
            description = "The client addresses of the other site. Default: the addresses that this site has stored.")
    public @Nullable String endpoints;

    /** Connects to {@code --other-endpoints}, or else to this site's source, successor or only standby. */
    public KvClient open(SiteStatus here, ConnectionOptions connection, Console console) {
        return endpoints == null ? open(known(here), connection, console) : open(endpoints, connection, console);
    }

    @Override
    String remedy() {
        return ": give the other site's addresses with --other-endpoints";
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
}
