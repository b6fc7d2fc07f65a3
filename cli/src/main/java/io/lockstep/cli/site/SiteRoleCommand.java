package io.lockstep.cli.site;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;
import java.util.List;

/** A command that changes the role of a site. */
abstract class SiteRoleCommand extends ClientCommand {
    SiteRoleCommand(Console console) {
        super(console);
    }

    abstract void change(KvClient client, OutputBuffer out);

    @Override
    public final int run(KvClient client, OutputBuffer out) {
        try {
            change(client, out);
            return CommandFailed.DONE;
        } catch (UnknownOutcome unknown) {
            throw new CommandFailed(unknown.reason() + "; " + advice(client, "status")
                    + " shows the state of the sites, and what to do. It is safe to repeat this command");
        }
    }

    /** Fails for a cluster that was never a standby or was wiped, so that a script does not think it has taken over. */
    static void requireRelated(SiteView leading) {
        if (leading.status().epoch() == 0 && leading.status().standbys().isEmpty()) {
            throw new CommandFailed(leading.name()
                    + " is not a standby, and has never taken over from another site: it has only its own"
                    + " data, at revision "
                    + SitePrinter.number(leading.status().revision())
                    + "; send the command to the standby, with its --site or --endpoints");
        }
    }

    /** Returns a site command in quotes, with the options that send it to this site. */
    static String advice(KvClient site, String words) {
        return "\"kv site " + words + " --endpoints " + urls(site.endpoints()) + "\"";
    }

    static String urls(List<Endpoint> endpoints) {
        return OtherSiteOptions.urls(endpoints);
    }
}
