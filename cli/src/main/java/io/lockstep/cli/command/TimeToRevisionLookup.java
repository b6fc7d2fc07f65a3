package io.lockstep.cli.command;

import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.TimeOrRevision;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.KvClient;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.time.TimestampFormat;
import java.util.Objects;

/** Turns a time into a revision, and tells the user which one it is. */
public record TimeToRevisionLookup(KvClient client, Consistency consistency, Console console) {
    /** Clocks that differ by less count as equal. */
    private static final long CLOCK_ERROR_MILLIS = 5_000;

    /** @param otherwise what to do if the history does not have the time */
    public long revisionAt(TimeOrRevision point, String otherwise) {
        if (point.time() == null) {
            return point.revision();
        }
        long millis = point.time().toEpochMilli();
        try {
            long revision = lookUp(millis, new AmbiguousTimeError(client, point, false));
            console.note("at " + TimestampFormat.of(millis) + " the store had revision " + revision);
            return revision;
        } catch (ClientException failed) {
            if (failed.code() == Status.Code.OUT_OF_RANGE) {
                throw new CommandFailed(failed.reason() + "; " + otherwise);
            }
            throw failed;
        }
    }

    /** Returns the first revision from this point on, or 0 if the history does not reach back so far. */
    public long firstSince(TimeOrRevision point) {
        if (point.time() == null) {
            return point.revision();
        }
        try {
            return lookUp(point.time().toEpochMilli() - 1, new AmbiguousTimeError(client, point, true)) + 1;
        } catch (ClientException failed) {
            if (failed.code() != Status.Code.OUT_OF_RANGE) {
                throw failed;
            }
            console.note(failed.reason());
            return 0;
        }
    }

    private long lookUp(long millis, AmbiguousTimeError ambiguity) {
        long sentMillis = System.currentTimeMillis();
        RevisionAtResponse response = ask(millis);
        compareClocks(sentMillis, response, ambiguity.point());
        if (response.getPassedOverMillis() != 0) {
            console.note("a leader's clock was ahead, so times in the future, such as "
                    + TimestampFormat.of(response.getPassedOverMillis()) + ", were ignored");
        }
        if (response.getCandidatesCount() > 0) {
            throw ambiguity.refusal(response.getCandidatesList(), console);
        }
        if (response.getEarliest()) {
            console.note(
                    "two leaders' clocks differed a little at that time, so kv uses the earliest revision that matches");
        }
        if (response.getNextMillis() == 0 && !consistency.equals(Consistency.linearizable())) {
            console.note("the member that answered has no change after that time, so it may also lack some before it");
        }
        return response.getRevision();
    }

    /**
     * Warns if this machine's clock and the cluster's differ; either may be the wrong one. Fails if the time is in the
     * past here but in the future for the cluster, since it then selects no revision.
     */
    private void compareClocks(long sentMillis, RevisionAtResponse response, TimeOrRevision point) {
        long theirs = response.getClusterMillis();
        long ours = System.currentTimeMillis();
        if (theirs == 0 || (theirs >= sentMillis - CLOCK_ERROR_MILLIS && theirs <= ours + CLOCK_ERROR_MILLIS)) {
            return;
        }
        String clocks = "this machine's clock says " + TimestampFormat.of(ours) + ", but the cluster's "
                + TimestampFormat.of(theirs);
        long millis = Objects.requireNonNull(point.time()).toEpochMilli();
        boolean isNewest = response.getRevision() != 0 && response.getNextMillis() == 0;
        if (isNewest && millis > theirs && millis < sentMillis - CLOCK_ERROR_MILLIS) {
            throw new CommandFailed(clocks + ", where " + point.inWords()
                    + " is in the future: correct the clock that is wrong, or give " + point.option()
                    + " a revision; the newest is " + response.getRevision());
        }
        console.note(clocks + ": changes are stamped with the cluster's time");
    }

    /** A member answers ABORTED while it reads the times of a long history. Each retry continues that work. */
    private RevisionAtResponse ask(long millis) {
        RangeRequest.Builder read = RangeRequest.newBuilder();
        consistency.applyTo(read);
        RevisionAtRequest.Builder request = RevisionAtRequest.newBuilder()
                .setTimeMillis(millis)
                .setNowMillis(System.currentTimeMillis())
                .setListCandidates(true)
                .setSerializable(read.getSerializable())
                .setMinRevision(read.getMinRevision());
        if (read.hasMaxStalenessMillis()) {
            request.setMaxStalenessMillis(read.getMaxStalenessMillis());
        }
        while (true) {
            try {
                return InterruptibleWait.await(client.raw().revisionAt(request.build()));
            } catch (ClientException failed) {
                if (failed.code() != Status.Code.ABORTED) {
                    throw explained(failed);
                }
            }
        }
    }

    private RuntimeException explained(ClientException failed) {
        if (ErrorExplainer.isWithoutLeader(failed)) {
            return ErrorExplainer.withAdvice(
                    failed,
                    "finding a time needs a majority, which " + failed.endpoint()
                            + " does not reach: ask another member, or try again later");
        }
        return failed.code() == Status.Code.UNIMPLEMENTED
                ? new CommandFailed(
                        "this server is an etcd or etcd's proxy, which does not know the times of changes: give a revision")
                : failed;
    }
}
