package io.lockstep.cli.admin;

import io.grpc.Status.Code;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.CatchUpCheck;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.MemberNamesAndEndpoints;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.command.SuggestedCommandRewriter;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.ResponsePrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command that sends the same request to each server, in parallel. */
public abstract sealed class EndpointCommand extends ClientCommand {

    @Option(names = "--cluster", description = "Use all members of the cluster, not only the given endpoints.")
    boolean wholeCluster;

    private EndpointCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return true;
    }

    /** One server's response, or the error if the call failed. */
    record Response<A>(String endpoint, @Nullable A message, String error, long tookNanos) {}

    private <A> List<Response<A>> askEach(KvClient client, Function<Endpoint, CompletableFuture<A>> question) {
        List<CompletableFuture<Response<A>>> responses = new ArrayList<>();
        Map<String, Endpoint> targets = targets(client);
        targets.forEach((name, endpoint) -> {
            long start = System.nanoTime();
            responses.add(question.apply(endpoint)
                    .handle((message, error) -> new Response<>(
                            name, message, error == null ? "" : reason(error), System.nanoTime() - start)));
        });
        return responses.stream()
                .map(CompletableFuture::join)
                .map(response -> explain(client, response, Objects.requireNonNull(targets.get(response.endpoint()))))
                .toList();
    }

    /** Asks a server why it has refused a call. One that was silent for most of the timeout is not asked again. */
    private <A> Response<A> explain(KvClient client, Response<A> response, Endpoint endpoint) {
        boolean wasRefused = response.message() == null
                && !MemberNamesAndEndpoints.isSkipped(client, endpoint)
                && response.tookNanos() < 0.9 * connection.timeout(console()).toNanos();
        return wasRefused && new CatchUpCheck(connection, console()).isCatchingUp(endpoint)
                ? new Response<>(response.endpoint(), null, CatchUpCheck.EXPLANATION, response.tookNanos())
                : response;
    }

    private static String reason(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        if (cause instanceof ClientException failed) {
            // Use the reason without the endpoint, because the caller prints the endpoint.
            return failed.reason()
                    + (failed.code() == Code.DEADLINE_EXCEEDED ? "; give more time with --command-timeout" : "");
        }
        String message = cause.getMessage();
        return message == null ? cause.getClass().getSimpleName() : message;
    }

    private Map<String, Endpoint> targets(KvClient client) {
        return wholeCluster ? MemberNamesAndEndpoints.of(client) : connection.endpoints(console());
    }

    private <A, R> List<R> known(List<Response<A>> responses, BiFunction<String, A, R> row) {
        List<R> known = new ArrayList<>();
        for (Response<A> response : responses) {
            if (response.message() != null) {
                known.add(row.apply(response.endpoint(), response.message()));
            }
        }
        return known;
    }

    /** Reports the servers that did not answer, and returns the exit code. */
    private <A> int report(List<Response<A>> responses, String what) {
        int exitCode = CommandFailed.DONE;
        for (Response<A> response : responses) {
            if (response.message() == null) {
                console().error("cannot get the " + what + " of " + response.endpoint() + ": " + response.error());
                exitCode = CommandFailed.FAILED;
            }
        }
        return exitCode;
    }

    @Command(
            name = "status",
            description = "Shows each server's version, database size, leader, Raft term and index.",
            footer = {"", "Examples:", "  kv endpoint status -w table", "  kv endpoint status --cluster"})
    public static final class Status extends EndpointCommand {
        private boolean hasNotes;

        Status(Console console) {
            super(console);
        }

        /** Returns the variant of this command that {@code kv status} runs, which prints a table of all members. */
        public static Status ofCluster(Console console, ConnectionOptions connection) {
            Status status = new Status(console);
            status.connection = connection;
            status.wholeCluster = true;
            status.output.given = Format.table;
            status.hasNotes = true;
            return status;
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var responses = super.askEach(client, client.maintenance()::status);
            List<ResponsePrinter.EndpointStatus> known = super.known(responses, ResponsePrinter.EndpointStatus::new);
            output.printer().status(out, known);
            if (hasNotes) {
                List<Optional<StatusResponse>> statuses =
                        known.stream().map(each -> Optional.of(each.status())).toList();
                // The advice must not compact the local cluster, or the one that the environment names.
                StatusWarnings.of(statuses, at -> known.get(at).endpoint())
                        .forEach(line -> console().note(SuggestedCommandRewriter.with(connection.typed(), line)));
            } else {
                StatusWarnings.slowMembers(known.stream()
                                .map(ResponsePrinter.EndpointStatus::status)
                                .toList())
                        .forEach(console()::note);
            }
            return super.report(responses, "status");
        }
    }

    @Command(
            name = "defrag",
            description = "Makes each server rewrite its files to free unused space, while it keeps serving.",
            footer = {"", "Examples:", "  kv defrag --cluster --command-timeout 10m"})
    static final class Defrag extends EndpointCommand {
        Defrag(Console console) {
            super(console);
        }

        @Override
        public ProgressIndicator progress() {
            return ProgressIndicator.of(console(), "defragmenting");
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var responses = super.askEach(client, client.maintenance()::defragment);
            int exitCode = CommandFailed.DONE;
            for (var response : responses) {
                if (response.message() != null) {
                    out.line("Finished defragmenting etcd member[" + response.endpoint() + "]");
                } else {
                    console()
                            .error("Failed to defragment etcd member[" + response.endpoint() + "] (" + response.error()
                                    + ")");
                    exitCode = CommandFailed.FAILED;
                }
            }
            return exitCode;
        }
    }

    @Command(
            name = "hashkv",
            description =
                    "Prints a hash of each server's keys. Servers at the same revision and compaction have the same"
                            + " hash.",
            footer = {"", "Examples:", "  kv endpoint hashkv --cluster", "  kv endpoint hashkv --rev 1000"})
    static final class HashKv extends EndpointCommand {
        @Option(
                names = "--rev",
                paramLabel = "N",
                description = "Hash the history up to this revision. Default: the newest.")
        long revision;

        HashKv(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var responses =
                    super.askEach(client, endpoint -> client.maintenance().hashKv(endpoint, revision));
            List<ResponsePrinter.EndpointHash> known = super.known(responses, ResponsePrinter.EndpointHash::new);
            output.printer().hashes(out, known);
            return super.report(responses, "hash");
        }
    }

    @Command(
            name = "health",
            description = "Checks that each server can answer a linearizable read, and that no alarm is active.",
            footer = {"", "Examples:", "  kv endpoint health", "  kv endpoint health --cluster -w table"})
    static final class Health extends EndpointCommand {
        private static final String ALARM = "alarm:";
        private static final RangeRequest ANY_KEY = RangeRequest.newBuilder()
                .setKey(RawArgumentBytes.of("health"))
                .setCountOnly(true)
                .build();

        Health(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var responses = super.askEach(client, endpoint -> check(client, endpoint));
            List<ResponsePrinter.EndpointHealth> results = responses.stream()
                    .map(response -> new ResponsePrinter.EndpointHealth(
                            response.endpoint(),
                            "".equals(response.message()),
                            response.tookNanos(),
                            Objects.requireNonNullElse(response.message(), response.error())))
                    .toList();
            output.printer().health(out, results);
            long silent = responses.stream()
                    .filter(response -> response.message() == null)
                    .count();
            if (silent > 0) {
                console().error(silent + " of " + results.size() + " servers cannot read with a quorum");
            } else if (results.stream().allMatch(ResponsePrinter.EndpointHealth::healthy)) {
                return CommandFailed.DONE;
            } else {
                console().error("an alarm is active: docs/operate/recovery.md says what to do");
            }
            return CommandFailed.FAILED;
        }

        /** Reads, and then returns the alarms in etcdctl's words; an empty text if there are none. */
        private static CompletableFuture<String> check(KvClient client, Endpoint endpoint) {
            return client.raw()
                    .range(endpoint, ANY_KEY)
                    .thenApply(read -> true)
                    // A server that denies permission has processed the read.
                    .exceptionallyCompose(error -> reason(error).equals("etcdserver: permission denied")
                            ? CompletableFuture.completedFuture(true)
                            : CompletableFuture.failedFuture(error))
                    // Unlike the list of alarms, the status needs no root. A user who may not see it gets no alarms.
                    .thenCompose(read -> client.maintenance()
                            .status(endpoint)
                            .exceptionally(error -> StatusResponse.getDefaultInstance()))
                    .thenApply(status -> status.getErrorsList().stream()
                            .filter(error -> error.contains(ALARM))
                            .map(error -> error.substring(error.indexOf(ALARM) + ALARM.length())
                                            .strip() + " ")
                            .distinct()
                            .collect(Collectors.joining()))
                    .thenApply(alarms -> alarms.isEmpty() ? "" : "Active Alarm(s): " + alarms);
        }
    }
}
