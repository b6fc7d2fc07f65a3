package io.lockstep.cli.admin;

import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "move-leader",
        description = "Transfers leadership to another member.",
        footer = {
            "",
            "One of --endpoints must be the leader.",
            "",
            "Examples:",
            "  kv move-leader 8e9e05c52164694d        the id that \"kv member list\" shows"
        })
final class MoveLeaderCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "MEMBER", description = "The member's id, in hexadecimal.")
    String member = "";

    MoveLeaderCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return format == Format.simple || format == Format.json;
    }

    @Override
    public void check() {
        MemberCommand.id(member);
        output.printer().moved(console().text(), 0, 0, MoveLeaderResponse.getDefaultInstance());
    }

    private MoveLeaderResponse move(KvClient client, Endpoint leader) {
        try {
            return InterruptibleWait.await(client.maintenance().moveLeader(leader, MemberCommand.id(member)));
        } catch (UnknownOutcome unknown) {
            throw new CommandFailed(
                    unknown.reason()
                            + "; the member may be cut off or behind: \"kv endpoint status --cluster -w table\" shows who leads now");
        }
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        List<ClientException> failures = new ArrayList<>();
        Collection<Endpoint> endpoints = connection.endpoints(console()).values();
        for (Endpoint endpoint : endpoints) {
            StatusResponse status;
            try {
                status = InterruptibleWait.await(client.maintenance().status(endpoint));
            } catch (ClientException failed) {
                failures.add(failed);
                continue;
            }
            long self = status.getHeader().getMemberId();
            if (status.getLeader() == self) {
                output.printer().moved(out, self, MemberCommand.id(member), move(client, endpoint));
                return CommandFailed.DONE;
            }
        }
        if (failures.size() == endpoints.size()) {
            throw failures.stream()
                    .filter(ErrorExplainer::isAuthFailure)
                    .findFirst()
                    .orElse(failures.get(0));
        }
        throw new CommandFailed(
                "no leader endpoint given at " + connection.endpoints(console()).keySet()
                        + (failures.isEmpty() ? "" : " (" + failures.get(0).getMessage() + ")")
                        + ": \"kv endpoint status --cluster -w table\" shows the leader");
    }
}
