package io.lockstep.node.rpc.http.page;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.state.mvcc.ReadView;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * Serves {@code /health}, {@code /livez} and {@code /readyz}. Bodies and status codes match etcd's, because probes
 * compare them.
 */
final class HealthEndpoints {
    /** The checks of {@code /readyz}, as in etcd. */
    static final List<String> READY =
            List.of("data_corruption", "serializable_read", "linearizable_read", "non_learner");

    private final NodeServices services;

    /** Incremented by any thread that answers, read when metrics are scraped. */
    private final LongAdder failures = new LongAdder();

    HealthEndpoints(NodeServices services) {
        this.services = services;
        // Register a gauge, since the Prometheus library would append _total to the name of a counter.
        new CallbackMetrics(services.metrics())
                .gauge(
                        "etcd_server_health_failures",
                        "Requests to /health that were answered with false.",
                        failures::sum);
    }

    /**
     * Answers 200 if there is no alarm, a leader is known, and a linearizable read succeeds. With
     * {@code ?serializable=true}, no leader is needed and a local read is enough.
     */
    CompletableFuture<HttpEndpointResponse> health(BufferedHttpRequest request, RpcCall call) {
        Set<String> excluded = Set.copyOf(request.query().getOrDefault("exclude", List.of()));
        boolean serializable =
                request.query().getOrDefault("serializable", List.of()).contains("true");
        for (AlarmMember alarm : services.status().alarms()) {
            if (!excluded.contains(alarm.getAlarm().name())) {
                return CompletableFuture.completedFuture(unhealthy("ALARM " + alarm.getAlarm()));
            }
        }
        if (!serializable && services.status().leaderId() == 0) {
            return CompletableFuture.completedFuture(unhealthy("RAFT NO LEADER"));
        }
        String role = serializable ? "" : SiteRoleEndpoints.obstacle(services);
        if (!role.isEmpty()) {
            return CompletableFuture.completedFuture(unhealthy("SITE " + role));
        }
        if (serializable) {
            return serializableRead().thenApply(failure -> outcome(failure, false));
        }
        return linearizableRead(call).thenCombine(SiteRoleEndpoints.refusesSource(services), this::outcome);
    }

    private HttpEndpointResponse outcome(String readFailure, boolean refusesSource) {
        if (!readFailure.isEmpty()) {
            return unhealthy("RANGE ERROR:" + readFailure);
        }
        return refusesSource
                ? unhealthy("SITE this standby refuses the changes of its source: see kv site status")
                : health("true", "");
    }

    private HttpEndpointResponse unhealthy(String reason) {
        failures.increment();
        return health("false", reason);
    }

    private static HttpEndpointResponse health(String value, String reason) {
        JsonObject health = new JsonObject();
        health.addProperty("health", value);
        health.addProperty("reason", reason);
        return value.equals("true")
                ? new HttpEndpointResponse(
                        HttpResponseStatus.OK,
                        Map.of("content-type", "text/plain; charset=utf-8"),
                        ByteString.copyFromUtf8(health.toString()))
                : HttpEndpointResponse.text(HttpResponseStatus.SERVICE_UNAVAILABLE, health + "\n");
    }

    /** Answers the liveness probe. Lockstep's own check, "progress", is listed only when it fails. */
    CompletableFuture<HttpEndpointResponse> live(BufferedHttpRequest request, RpcCall call) {
        return probe(
                request,
                call,
                services.status().stall().isEmpty()
                        ? List.of("serializable_read")
                        : List.of("serializable_read", "progress"));
    }

    /** Answers the readiness probe. Lockstep's own checks, "site" and "caught_up", are listed only when they fail. */
    CompletableFuture<HttpEndpointResponse> ready(BufferedHttpRequest request, RpcCall call) {
        List<String> checks = new ArrayList<>(READY);
        if (!SiteRoleEndpoints.obstacle(services).isEmpty()) {
            checks.add("site");
        }
        if (services.status().isCatchingUp()) {
            checks.add("caught_up");
        }
        return probe(request, call, checks);
    }

    /** Answers the path of a single check, such as {@code /readyz/linearizable_read}. */
    CompletableFuture<HttpEndpointResponse> single(String check, BufferedHttpRequest request, RpcCall call) {
        return probe(request, call, List.of(check));
    }

    private CompletableFuture<HttpEndpointResponse> probe(
            BufferedHttpRequest request, RpcCall call, List<String> checks) {
        Set<String> excluded = Set.copyOf(request.query().getOrDefault("exclude", List.of()));
        boolean verbose = request.query().containsKey("verbose");
        List<String> names =
                checks.stream().filter(name -> !excluded.contains(name)).toList();
        List<CompletableFuture<String>> outcomes =
                names.stream().map(name -> check(name, call)).toList();
        return CompletableFuture.allOf(outcomes.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> report(names, outcomes, verbose));
    }

    private static HttpEndpointResponse report(
            List<String> names, List<CompletableFuture<String>> outcomes, boolean verbose) {
        List<String> lines = new ArrayList<>();
        boolean failed = false;
        for (int i = 0; i < names.size(); i++) {
            String failure = outcomes.get(i).join();
            failed |= !failure.isEmpty();
            lines.add(
                    failure.isEmpty()
                            ? "[+]" + names.get(i) + " ok\n"
                            : "[-]" + names.get(i) + " failed: " + failure + "\n");
        }
        String detail = String.join("", lines);
        return failed
                ? HttpEndpointResponse.text(HttpResponseStatus.SERVICE_UNAVAILABLE, detail + "\n")
                : HttpEndpointResponse.text(HttpResponseStatus.OK, (verbose ? detail : "") + "ok\n");
    }

    /** Runs one check. Returns the reason for its failure, or an empty string if it passed. */
    private CompletableFuture<String> check(String name, RpcCall call) {
        return switch (name) {
            case "data_corruption" ->
                CompletableFuture.completedFuture(
                        services.status().alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
                                ? "alarm activated: CORRUPT"
                                : "");
            case "serializable_read" -> serializableRead();
            case "caught_up" -> CompletableFuture.completedFuture(KvError.CATCHING_UP.text());
            case "site" -> CompletableFuture.completedFuture(SiteRoleEndpoints.obstacle(services));
            case "progress" ->
                CompletableFuture.completedFuture(services.status().stall());
            case "linearizable_read" -> linearizableRead(call);
            case "non_learner" ->
                CompletableFuture.completedFuture(services.status().isLearner() ? "not supported for learner" : "");
            default -> throw new IllegalArgumentException("no check " + name);
        };
    }

    private CompletableFuture<String> serializableRead() {
        try {
            ReadView view = services.views().acquire();
            view.close();
            return CompletableFuture.completedFuture("");
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(text(e));
        }
    }

    /** Checks a linearizable read of this cluster only, so that a standby stays healthy while its source is down. */
    private CompletableFuture<String> linearizableRead(RpcCall call) {
        if (services.status().isCatchingUp()) {
            return CompletableFuture.completedFuture(KvError.CATCHING_UP.text());
        }
        return services.readGate()
                .awaitCluster(call.deadlineNanos())
                .handle((open, failure) -> failure == null ? "" : text(failure));
    }

    private static String text(Throwable failure) {
        return String.valueOf(ErrorMapping.toStatus(failure, "health check").getDescription());
    }
}
