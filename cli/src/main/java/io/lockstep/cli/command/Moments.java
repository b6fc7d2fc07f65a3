package io.lockstep.cli.command;

import io.grpc.Status;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.proto.time.Times;
import java.time.Instant;

/** Turns a time into a revision, and tells the user which one it is. */
public final class Moments {
    private Moments() {}

    /** Returns the revision without a note. The look-up is linearizable, whatever {@code --consistency} says. */
    public static long lookUp(Instant time, KvClient client) {
        try {
            return Waiting.on(client.keys().async().revisionAt(time));
        } catch (ClientException failed) {
            if (Explain.isWithoutLeader(failed)) {
                throw Explain.advised(
                        failed,
                        "finding a time needs a majority, which " + failed.endpoint()
                                + " does not reach: ask another member, or try again later");
            }
            throw failed;
        }
    }

    /** @param otherwise what to do if the history does not have the time */
    public static long revisionAt(Instant time, KvClient client, Console console, String otherwise) {
        try {
            long revision = lookUp(time, client);
            console.note("at " + Times.of(time.toEpochMilli()) + " the store had revision " + revision);
            return revision;
        } catch (ClientException failed) {
            if (failed.code() == Status.Code.OUT_OF_RANGE) {
                throw new CommandFailed(failed.reason() + "; " + otherwise);
            }
            if (failed.code() == Status.Code.UNIMPLEMENTED) {
                throw new CommandFailed(
                        "this server does not know the times of changes, which needs Lockstep 0.4.0: name a revision");
            }
            throw failed;
        }
    }
}
