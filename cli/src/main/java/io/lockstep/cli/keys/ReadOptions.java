package io.lockstep.cli.keys;

import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.ConsistencyConverter;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.KeyRange;
import picocli.CommandLine.Option;

/** The options of a command that reads one revision in several calls. */
final class ReadOptions {
    @Option(names = "--rev", paramLabel = "N", description = "Read at this revision. Default: the newest.")
    long revision;

    @Option(
            names = "--consistency",
            paramLabel = "KIND",
            converter = ConsistencyConverter.class,
            completionCandidates = ConsistencyConverter.Candidates.class,
            description = "How fresh the result must be: linearizable, bounded:500ms, revision:42 or stale, as for \"kv"
                    + " get\". Default: linearizable.")
    Consistency consistency = Consistency.linearizable();

    void check() {
        if (revision < 0) {
            throw CommandFailed.usage("--rev is " + revision + "; it must not be negative");
        }
    }

    /** Builds the first read, which fixes the revision for the later ones. */
    RangeRequest.Builder first(KeyRange range) {
        RangeRequest.Builder request = RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setRevision(revision);
        consistency.applyTo(request);
        return request;
    }

    /** Returns the revision of the first read. The header always has the newest revision, even with {@code --rev}. */
    long revisionOf(RangeResponse first) {
        return revision > 0 ? revision : first.getHeader().getRevision();
    }

    /** Returns the error for a read that failed after the first one succeeded. */
    static CommandFailed incomplete(String what, ClientException failed, boolean loggedIn) {
        return new CommandFailed("the " + what + " is incomplete: "
                + (failed.code() == Status.Code.OUT_OF_RANGE
                        ? "the cluster compacted its history while it was read; run the command again"
                        : ErrorExplainer.afterEarlierSuccess(failed, loggedIn)));
    }
}
