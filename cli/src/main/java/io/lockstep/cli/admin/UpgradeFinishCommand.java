package io.lockstep.cli.admin;

import io.grpc.Status;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.CliVersion;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.MemberNamesAndEndpoints;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.node.state.apply.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

@Command(
        name = "finish",
        description = "Enables the new release's remaining features, after all members are upgraded.",
        footer = {
            "",
            "Afterwards no member can go back to a release that lacks these features. The command is refused until"
                    + " all members have them.",
            "",
            "Examples:",
            "  kv upgrade finish --endpoints 10.0.0.1:2379"
        })
final class UpgradeFinishCommand extends ClientCommand {
    UpgradeFinishCommand(Console console) {
        super(console);
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        List<Optional<StatusResponse>> statuses = statuses(client);
        requireThisRelease(statuses);
        try {
            InterruptibleWait.await(client.sites().finishUpgrade());
        } catch (ClientException failed) {
            if (failed.code() == Status.Code.UNIMPLEMENTED) {
                throw new CommandFailed(failed.endpoint() + " runs an older release, or is an etcd: upgrade all members"
                        + " first; \"kv endpoint status --cluster\" shows their versions");
            }
            throw failed;
        }
        out.line("the upgrade is finished: members can't go back to a release that lacks the cluster's feature level");
        return CommandFailed.DONE;
    }

    private static List<Optional<StatusResponse>> statuses(KvClient client) {
        List<CompletableFuture<Optional<StatusResponse>>> asked = MemberNamesAndEndpoints.of(client).values().stream()
                .map(member ->
                        client.maintenance().status(member).handle((status, failure) -> Optional.ofNullable(status)))
                .toList();
        return asked.stream().map(InterruptibleWait::await).toList();
    }

    /** A member of an older release would report success, because the cluster uses the highest level that it knows. */
    private static void requireThisRelease(List<Optional<StatusResponse>> statuses) {
        Optional<String> older = UnfinishedUpgradeWarning.olderMembers(statuses);
        if (older.isPresent()) {
            throw new CommandFailed(
                    "the request needs newer software on every member: upgrade " + older.get() + " first");
        }
        Optional<String> allOlder =
                UnfinishedUpgradeWarning.olderThan(CliVersion.text(), FeatureLevel.SUPPORTED, statuses);
        if (allOlder.isPresent()) {
            throw new CommandFailed(allOlder.get());
        }
    }
}
