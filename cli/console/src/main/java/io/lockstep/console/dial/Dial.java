package io.lockstep.console.dial;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.GetOptions;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Served;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.console.cluster.Target;
import io.lockstep.console.data.Blob;
import io.lockstep.console.dial.Answer.Failure;
import io.lockstep.console.dial.Answer.Result;
import io.lockstep.proto.failure.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads and writes one key at one member, and reports each call's latency and staleness bound. */
public final class Dial {
    private final Target member;
    private final String key;

    public Dial(Target member, String key) {
        if (key.isEmpty()) {
            throw CommandFailed.usage("the key is empty: type a name");
        }
        this.member = member;
        this.key = key;
    }

    public Answer read(Level level) {
        return Waiting.on(startRead(level));
    }

    CompletableFuture<Answer> startRead(Level level) {
        RangeRequest request =
                GetOptions.DEFAULT.consistency(level.consistency()).toRequest(ByteString.copyFromUtf8(key));
        return timed(
                level.name() + " read",
                Recipe.read(member, key, level),
                () -> member.client().raw().range(member.endpoint(), request),
                Dial::result);
    }

    public Answer write(String value) {
        PutRequest request = PutOptions.DEFAULT.toRequest(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
        return Waiting.on(timed(
                "write",
                Recipe.write(member, key, value),
                () -> member.client().raw().put(request),
                put -> new Result(
                        Blob.preview(request.getValue()), put.getHeader().getRevision(), null)));
    }

    private static Result result(RangeResponse read) {
        Served served = Served.of(read);
        return new Result(
                read.getKvsCount() == 0 ? null : Blob.preview(read.getKvs(0).getValue()),
                served.revision(),
                served.staleness().map(bound -> (double) bound.toMillis()).orElse(null));
    }

    private <R> CompletableFuture<Answer> timed(
            String action, Recipe recipe, Supplier<CompletableFuture<R>> call, Function<R, Result> result) {
        double timeMillis = System.currentTimeMillis();
        long begun = System.nanoTime();
        return call.get()
                .handle((response, failed) -> new Answer(
                        member.name(),
                        action,
                        key,
                        timeMillis,
                        (System.nanoTime() - begun) / 1e6,
                        failed == null ? result.apply(response) : null,
                        failed == null ? null : failure(failed),
                        recipe));
    }

    private static Failure failure(Throwable failed) {
        if (failed instanceof CompletionException && failed.getCause() != null) {
            return failure(failed.getCause());
        }
        return new Failure(
                failed instanceof ClientException known ? known.reason() : Reason.of(failed),
                failed instanceof UnknownOutcome);
    }
}
