package io.lockstep.client.internal.call;

import io.lockstep.client.internal.batch.WriteBatchSequencer;
import io.lockstep.proto.write.Write;

/** A call that travels in the batches of a {@link WriteBatchSender}, instead of making attempts of its own. */
record NumberedWrite(RetryingCall<?, ?> call, Write write, NumberedWriteRouter.Need need, WriteBatchSender writer)
        implements WriteBatchSequencer.Entry {
    @Override
    public boolean isDone() {
        return call.isDone();
    }
}
