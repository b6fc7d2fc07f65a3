package io.lockstep.cli.admin;

import io.lockstep.api.Member;
import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.proto.fault.LinkFaultFiles;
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
            "  kv move-leader node2",
            "  kv move-leader 8e9e05c52164694d        the id that \"kv member list\" shows"
        })
final class MoveLeaderCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "MEMBER", description = "The member's name, or its id in hexadecimal.")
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
        output.printer().moved(console().buffer(), 0, 0, MoveLeaderResponse.getDefaultInstance());
    }

    /** A short name such as "b" is valid hexadecimal too, so names come first. */
    private long targetId(KvClient client) {
        List<Member> members = InterruptibleWait.await(client.cluster().members(Consistency.stale()))
                .getMembersList();
        for (String name : List.of(RawArgumentBytes.text(member), LinkFaultFiles.fullName(member))) {
            long[] ids = members.stream()
                    .filter(each -> each.getName().equals(name))
                    .mapToLong(Member::getID)
                    .toArray();
            if (ids.length == 1) {
                return ids[0];
            }
        }
        try {
            return Long.parseUnsignedLong(member, 16);
        } catch (NumberFormatException e) {
            throw CommandFailed.usage(RawArgumentBytes.quoted(member)
                    + " is neither the name nor the hexadecimal id of one member: \"kv member list\" shows them");
        }
    }

    private static MoveLeaderResponse move(KvClient client, Endpoint leader, long target) {
        try {
            return InterruptibleWait.await(client.maintenance().moveLeader(leader, target));
        } catch (ClientException failed) {
            throw switch (failed.reason()) {
                case "etcdserver: bad leader transferee" ->
                    ErrorExplainer.withAdvice(failed, "only a voter can lead: \"kv member list\" shows the members");
                case "etcdserver: unhealthy cluster" ->
                    new CommandFailed(
                            failed.reason()
                                    + "; the leader stays, because that member does not answer it: start the member, or name another");
                default ->
                    failed instanceof UnknownOutcome
                            ? new CommandFailed(failed.reason() + "; the member may be cut off or behind:"
                                    + " \"kv endpoint status --cluster -w table\" shows who leads now")
                            : failed;
            };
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
                long target = targetId(client);
                output.printer().moved(out, self, target, move(client, endpoint, target));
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
