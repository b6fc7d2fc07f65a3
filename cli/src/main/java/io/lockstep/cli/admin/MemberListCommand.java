package io.lockstep.cli.admin;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.ConsistencyConverter;
import io.lockstep.client.Consistency;
import io.lockstep.client.KvClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = "Lists the members of the cluster.",
        footer = {"", "Examples:", "  kv member list", "  kv member list -w table"})
final class MemberListCommand extends ClientCommand {
    @Option(
            names = "--consistency",
            paramLabel = "KIND",
            defaultValue = "linearizable",
            converter = ConsistencyConverter.class,
            completionCandidates = ConsistencyConverter.Candidates.class,
            description = "linearizable (l), or stale (s) for the contacted member's own list, which needs no quorum."
                    + " Default: linearizable.")
    Consistency consistency = Consistency.linearizable();

    MemberListCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return true;
    }

    @Override
    public boolean offersStaleReads() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        output.printer().members(out, InterruptibleWait.await(client.cluster().members(consistency)));
        return CommandFailed.DONE;
    }
}
