package io.lockstep.client.internal.call;

import io.lockstep.client.internal.batch.WriteSequence;
import io.lockstep.proto.write.Write;

/** A call that travels in the batches of a {@link Writer}, instead of making attempts of its own. */
record NumberedWrite(Call<?, ?> call, Write write, Writers.Need need, Writer writer) implements WriteSequence.Entry {
    @Override
    public boolean isDone() {
        return call.isDone();
    }
}
