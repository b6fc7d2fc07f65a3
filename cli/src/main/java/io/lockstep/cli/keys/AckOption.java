package io.lockstep.cli.keys;

import io.lockstep.api.Ack;
import io.lockstep.api.ResponseHeader;
import io.lockstep.cli.command.Console;
import picocli.CommandLine.Option;

/** The option {@code --ack}, which chooses when a write is acknowledged. */
final class AckOption {
    /** The constants are in lower case because the user types them. */
    enum Kind {
        accepted(Ack.ACK_ACCEPTED),
        quorum(Ack.ACK_UNSET),
        all(Ack.ACK_ALL);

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
                            + " quorum: it is committed. all: every member has applied it. Default: quorum.")
    Kind kind = Kind.quorum;

    Ack wire() {
        return kind.wire;
    }

    /** Warns about members that have not confirmed an {@code --ack all} write. */
    static void report(ResponseHeader header, Console console) {
        String missing = HeaderNotes.missing(header);
        if (!missing.isEmpty()) {
            console.error(missing);
        }
    }
}
