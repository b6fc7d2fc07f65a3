package io.lockstep.cli.share;

import io.grpc.Status;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.SharedPrefixComparisonResult;
import io.lockstep.cli.output.SharedPrefixComparisonResult.Between;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SharedPrefix.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The part of {@code kv site verify} that compares a site's shared prefixes with each of its peers. */
public final class SharedPrefixVerifier {
    private final ClientCommand command;
    private final OtherSiteOptions other;
    private final KvClient here;
    private final List<SharedPrefix> shares;

    public SharedPrefixVerifier(ClientCommand command, OtherSiteOptions other, KvClient here) {
        this.command = command;
        this.other = other;
        this.here = here;
        this.shares = sharesOf(here);
    }

    private static List<SharedPrefix> sharesOf(KvClient site) {
        try {
            return SharedPrefixStatusReader.all(site);
        } catch (ClientException failed) {
            // A site without a majority can still be compared with its standby, unless it shares something.
            if (InterruptibleWait.await(site.shares().staleStatus().exceptionally(unknown -> List.of()))
                    .isEmpty()) {
                return List.of();
            }
            throw failed;
        }
    }

    /** Compares each prefix with each peer, or only with the peer at {@code --other-endpoints}. */
    public List<SharedPrefixComparisonResult> run() {
        Predicate<Peer> isChosen = choice();
        List<SharedPrefixComparisonResult> results = new ArrayList<>();
        for (SharedPrefix share : shares) {
            share.peers().stream().filter(isChosen).forEach(peer -> results.add(compare(share, peer)));
        }
        return results;
    }

    private Predicate<Peer> choice() {
        if (other.endpoints == null || shares.isEmpty()) {
            return peer -> true;
        }
        try (KvClient there = other.open(other.endpoints, command.connection, command.console())) {
            Set<String> names = sharesOf(there).stream().map(SharedPrefix::site).collect(Collectors.toSet());
            return peer -> names.contains(peer.name());
        }
    }

    private SharedPrefixComparisonResult compare(SharedPrefix share, Peer peer) {
        Between between = new Between(share.prefix(), share.site(), peer.name());
        try (KvClient there = other.endpoints == null
                        ? other.open(peer.site(), command.connection, command.console())
                        : other.open(other.endpoints, command.connection, command.console());
                ProgressIndicator progress = ProgressIndicator.of(command.console(), "comparing with " + peer.name())) {
            return new PrefixComparison(between, here, there).run(progress);
        } catch (ClientException failed) {
            return SharedPrefixComparisonResult.failed(
                    between,
                    failed.code() == Status.Code.OUT_OF_RANGE
                            ? "a site compacted its history during the comparison: repeat the command"
                            : String.valueOf(failed.getMessage()));
        }
    }
}
