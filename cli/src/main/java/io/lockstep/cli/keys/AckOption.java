package io.lockstep.cli.keys;

import io.lockstep.api.Ack;
import io.lockstep.api.ResponseHeader;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.SitesServiceProbe;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import picocli.CommandLine.Option;

/** The option {@code --ack}, which chooses when a write is acknowledged. */
final class AckOption {
    /** The constants are in lower case because the user types them. */
    enum Kind {
        accepted(Ack.ACK_ACCEPTED),
        quorum(Ack.ACK_UNSET),
        all(Ack.ACK_ALL),
        sites(Ack.ACK_SITES);

        private final Ack wire;

        Kind(Ack wire) {
            this.wire = wire;
        }
    }

    @Option(
            names = "--ack",
            paramLabel = "WHEN",
            defaultValue = "quorum",
            description =
                    "When to acknowledge the write. accepted: the leader has received it, and it may still be lost."
                            + " quorum: it is committed. all: every member has applied it. sites: every site that shares"
                            + " the key has merged it. If one has not, the exit code is 1. Default: quorum.")
    Kind kind = Kind.quorum;

    Ack wire() {
        return kind.wire;
    }

    /**
     * Makes sure before the write that the server knows this option. etcd ignores it, and etcd's grpc-proxy drops it.
     */
    void checkServer(KvClient client) {
        if (waitsForMore() && !SitesServiceProbe.isServed(client)) {
            throw new CommandFailed("etcd and its grpc-proxy ignore --ack " + kind + ", and this endpoint responds like"
                    + " them, so nothing was written: give --endpoints the members' own addresses");
        }
    }

    boolean waitsForMore() {
        return kind == Kind.all || kind == Kind.sites;
    }

    /** Names the members or sites that have not confirmed the write, and returns the command's exit code. */
    static int report(ResponseHeader header, KvClient client, Console console) {
        if (header.getAckMissingSitesCount() > 0) {
            console.error("the write is committed at this site, but these sites have not confirmed it: "
                    + String.join(", ", header.getAckMissingSitesList()) + "; it reaches them when their links work");
            return CommandFailed.FAILED;
        }
        String missing = ResponseHeaderNotes.missing(header, client);
        if (missing.isEmpty()) {
            return CommandFailed.DONE;
        }
        console.error(missing);
        return CommandFailed.FAILED;
    }
}
