package io.lockstep.console.consistency;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.GetOptions;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Served;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.console.cluster.SingleMemberClient;
import io.lockstep.console.consistency.TimedCallResult.Failure;
import io.lockstep.console.consistency.TimedCallResult.Result;
import io.lockstep.console.data.DisplayBytes;
import io.lockstep.proto.failure.ExceptionMessages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads and writes one key at one member, and reports each call's latency and staleness bound. */
public final class TimedKeyClient {
    private final SingleMemberClient member;
    private final String key;

    public TimedKeyClient(SingleMemberClient member, String key) {
        if (key.isEmpty()) {
            throw CommandFailed.usage("the key is empty: type a name");
        }
        this.member = member;
        this.key = key;
    }

    public TimedCallResult read(ConsistencyLevel level) {
        return InterruptibleWait.await(startRead(level));
    }

    CompletableFuture<TimedCallResult> startRead(ConsistencyLevel level) {
        RangeRequest request =
                GetOptions.DEFAULT.consistency(level.consistency()).toRequest(ByteString.copyFromUtf8(key));
        return timed(
                level.name() + " read",
                CodeSnippet.read(member, key, level),
                () -> member.client().raw().range(member.endpoint(), request),
                TimedKeyClient::result);
    }

    public TimedCallResult write(String value) {
        PutRequest request = PutOptions.DEFAULT.toRequest(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
        return InterruptibleWait.await(timed(
                "write",
                CodeSnippet.write(member, key, value),
                () -> member.client().raw().put(request),
                put -> new Result(
                        DisplayBytes.preview(request.getValue()),
                        put.getHeader().getRevision(),
                        null)));
    }

    private static Result result(RangeResponse read) {
        Served served = Served.of(read);
        return new Result(
                read.getKvsCount() == 0
                        ? null
                        : DisplayBytes.preview(read.getKvs(0).getValue()),
                served.revision(),
                served.staleness().map(bound -> (double) bound.toMillis()).orElse(null));
    }

    private <R> CompletableFuture<TimedCallResult> timed(
            String action, CodeSnippet recipe, Supplier<CompletableFuture<R>> call, Function<R, Result> result) {
        double timeMillis = System.currentTimeMillis();
        long begun = System.nanoTime();
        return call.get()
                .handle((response, failed) -> new TimedCallResult(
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
                failed instanceof ClientException known ? known.reason() : ExceptionMessages.of(failed),
                failed instanceof UnknownOutcome);
    }
}
