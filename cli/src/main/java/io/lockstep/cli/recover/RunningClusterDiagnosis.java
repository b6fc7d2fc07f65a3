package io.lockstep.cli.recover;

import io.lockstep.api.Member;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.cli.command.CatchUpCheck;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.MemberNamesAndEndpoints;
import io.lockstep.cli.command.SitesServiceProbe;
import io.lockstep.cli.local.LocalCluster;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.output.SiteView;
import io.lockstep.cli.share.SharedPrefixStatusReader;
import io.lockstep.cli.site.SiteStatusReader;
import io.lockstep.cli.site.SupersededSiteRejoin;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.proto.host.TlsPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/** Asks the running members whether the cluster needs a recovery, and which one. */
record RunningClusterDiagnosis(RecoverCommand command, KvClient client) {
    int recover() {
        return examine(members().getMembersList());
    }

    /** @throws CommandFailed if no majority confirms the list */
    MemberListResponse members() {
        try {
            return InterruptibleWait.await(client.cluster().members(Consistency.linearizable()));
        } catch (ClientException failed) {
            if (ErrorExplainer.isAuthFailure(failed)) {
                throw failed;
            }
            if (failed.reason().contains("not supported for learner")) {
                throw new CommandFailed("this member is a learner, and can't tell whether the cluster has a majority:"
                        + " give the addresses of the voters with --endpoints");
            }
            command.localSite().ifPresent(this::refuseIfCut);
            // A new member waits for its data for as long as the majority is lost, so the other advice is needed too.
            String catchingUp = client.endpoints().stream()
                    .filter(this::isCatchingUp)
                    .map(member -> member + ": " + CatchUpCheck.EXPLANATION + "; wait if the others run. For now, ")
                    .findFirst()
                    .orElse("");
            throw new CommandFailed(catchingUp
                    + (client.endpoints().stream().anyMatch(each -> header(each).isPresent())
                            ? "no majority of the members answers (" + failed.reason() + "). If"
                            : "no member answers at these endpoints (" + failed.reason()
                                    + "): try those of the other members, or a longer --command-timeout."
                                    + " If a majority is down, and")
                    + " you can start the missing ones with their data, do that: it loses nothing. Otherwise "
                    + command.localSite()
                            .map(site -> "run " + site.command("down") + ", and then " + site.command("recover"))
                            .orElse("stop the others too, and run \"kv recover --config-file FILE\" or \"kv recover"
                                    + " --data-dir DIR\" on one of their machines (docs/operate/recovery.md)"));
        }
    }

    private int examine(List<Member> members) {
        Console console = command.console();
        if (SitesServiceProbe.isServed(client)) {
            SiteView site = new SiteStatusReader(console).of(client);
            SupersededSiteRejoin siteRejoin =
                    new SupersededSiteRejoin(client, command.connection, command.other, console);
            Optional<List<Endpoint>> successor = siteRejoin.successor(site.status());
            if (successor.isPresent()) {
                return siteRejoin.rejoin(successor.get(), command.folder(), command::agrees);
            }
            if (site.status().role() == SiteStatus.Role.LEADS) {
                site = site.withShares(InterruptibleWait.await(SharedPrefixStatusReader.forDisplay(client)));
            }
            if (!site.problem().isEmpty()) {
                throw new CommandFailed("this cluster has a majority, but: " + site.problem());
            }
        }
        InterruptibleWait.await(client.maintenance().alarms()).getAlarmsList().stream()
                .findAny()
                .ifPresent(alarm -> {
                    throw new CommandFailed("this cluster has a majority, but the alarm " + alarm.getAlarm()
                            + " blocks writes: see \"kv alarm list\", and docs/operate/recovery.md");
                });
        List<Member> silent =
                members.stream().filter(member -> !answers(member)).toList();
        console.printLine("The cluster has a majority, so there is nothing to recover.");
        silent.forEach(member -> console.printLine(adviceFor(member)));
        return CommandFailed.DONE;
    }

    /** A member has no name until its first start, so a node of {@code kv up} is found by its address. */
    private String adviceFor(Member silent) {
        if (endpointOf(silent).filter(this::isSkipped).isPresent()) {
            return named(silent) + " was not checked: "
                    + ControlCharEscaper.line(TlsPolicy.skipped(silent.getClientURLsList()));
        }
        if (endpointOf(silent).filter(this::isCatchingUp).isPresent()) {
            return named(silent) + " is catching up: wait for it";
        }
        String start = "start it"
                + localCommand("start", silent).map(words -> " with " + words).orElse("");
        if (silent.getName().isEmpty()) {
            return "The new member at " + ControlCharEscaper.line(silent.getPeerURLs(0)) + " has not joined yet: "
                    + start;
        }
        return named(silent) + " does not answer: " + start + ", or if its disk is lost, run "
                + localCommand("recover --lost", silent)
                        .orElse("\"kv recover --config-file FILE --endpoints HOST:PORT\" on its machine");
    }

    private Optional<String> localCommand(String words, Member member) {
        return command.localSite().flatMap(site -> {
            try {
                return site.cluster().nameAt(member.getPeerURLs(0)).map(name -> site.command(words + " " + name));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void refuseIfCut(LocalSite site) {
        try (LocalCluster cluster = LocalCluster.openReadOnly(site, command.console())) {
            if (!cluster.faults().read().isEmpty()) {
                throw new CommandFailed(
                        "links between the nodes are cut or slow: run " + site.command("heal") + " first");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String named(Member member) {
        return ControlCharEscaper.line(member.getName() + " at " + member.getPeerURLs(0));
    }

    /** @throws CommandFailed if a member of another cluster answers at the member's address */
    private boolean answers(Member member) {
        Optional<ResponseHeader> response = header(member);
        if (response.isPresent() && response.get().getMemberId() != member.getID()) {
            throw new CommandFailed(
                    named(member) + " answers as a member of another cluster, as after a recovery that"
                            + " this one has missed: both may accept writes, so stop one of the two (docs/operate/recovery.md)");
        }
        return response.isPresent();
    }

    /** Whether this member, and not another at its address, answers clients. */
    boolean serves(Member member) {
        return header(member)
                .filter(response -> response.getMemberId() == member.getID())
                .isPresent();
    }

    private boolean isSkipped(Endpoint member) {
        return MemberNamesAndEndpoints.isSkipped(client, member);
    }

    private boolean isCatchingUp(Endpoint member) {
        return new CatchUpCheck(command.connection, command.console()).isCatchingUp(member);
    }

    private Optional<ResponseHeader> header(Member member) {
        return endpointOf(member).flatMap(this::header);
    }

    private Optional<Endpoint> endpointOf(Member member) {
        try {
            return MemberNamesAndEndpoints.urls(client, member).stream()
                    .findFirst()
                    .map(Endpoint::parse);
        } catch (IllegalArgumentException badUrl) {
            return Optional.empty();
        }
    }

    private Optional<ResponseHeader> header(Endpoint member) {
        try {
            return Optional.of(
                    InterruptibleWait.await(client.maintenance().status(member)).getHeader());
        } catch (ClientException silent) {
            return Optional.empty();
        }
    }
}
