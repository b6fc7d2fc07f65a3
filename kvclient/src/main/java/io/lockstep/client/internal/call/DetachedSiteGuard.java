package io.lockstep.client.internal.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.timeline.DetachHeader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Keeps a client that lists two sites away from one that was detached, as in a drill.
 *
 * <p><b>Problem.</b> A detached site accepts writes, but has not taken over from its source. A client can't ask first,
 * because the site may be detached between the question and the write.
 *
 * <p><b>Rule.</b> Each call has the {@link DetachHeader}, so that a detached site refuses it. The client accepts a
 * detach once it knows that all its endpoints have that history: each has either refused with the detach's id, or is
 * among the URLs in that site's refusal. A client that was started for the detached site therefore works as usual.
 * A site that was started again with empty disks is treated alike, but only once another cluster has served the client.
 *
 * <p>The lock is between the event loops. Calling threads only read the volatile fields.
 */
final class DetachedSiteGuard {
    /** These calls go to a member or a site that an operator has chosen, or have no effect. */
    private static final Pattern UNGUARDED =
            Pattern.compile("etcdserverpb\\.(Maintenance/|Auth/Authenticate)|lockstep\\.site\\.|grpc\\.health\\.");

    private final List<Endpoint> endpoints;

    /** The words of each endpoint's latest refusal. */
    private final Map<Endpoint, List<String>> refusals = new HashMap<>();

    private volatile String accepted = "none";

    /** The id of the leading site that has served the client last; 0 if none has. */
    private volatile long servedBy;

    DetachedSiteGuard(List<Endpoint> endpoints) {
        this.endpoints = endpoints;
    }

    static boolean isRefusal(String text) {
        return text.contains(DetachHeader.REFUSAL);
    }

    /** Whether this is the refusal of a site that the client has accepted since, so that the call may be repeated there. */
    boolean hasAccepted(String text) {
        return isRefusal(text) && accepted.contains(newestDetach(words(text)));
    }

    /** Adds the header, unless the call has it. A single endpoint is always the site that the user means. */
    void addTo(Metadata headers) {
        if (endpoints.size() > 1 && !headers.containsKey(DetachHeader.KEY)) {
            long cluster = servedBy;
            headers.put(
                    DetachHeader.KEY,
                    cluster == 0 ? accepted : accepted + "," + DetachHeader.SERVED_BY + Long.toHexString(cluster));
        }
    }

    synchronized void refused(Endpoint endpoint, String text) {
        refusals.put(endpoint, words(text));
        accepted = refusals.keySet().stream()
                .filter(this::coversAllEndpoints)
                .map(each -> newestDetach(refusal(each)))
                .distinct()
                .collect(Collectors.joining(",", "", ",none"));
    }

    /** URLs count only if they include the refusing endpoint: otherwise "localhost:2379" may mean another machine. */
    private boolean coversAllEndpoints(Endpoint refusing) {
        List<String> words = refusal(refusing);
        return endpoints.stream()
                .allMatch(each -> refusal(each).contains(newestDetach(words))
                        || (words.contains(refusing.toString()) && words.contains(each.toString())));
    }

    private List<String> refusal(Endpoint endpoint) {
        return refusals.getOrDefault(endpoint, List.of());
    }

    private static List<String> words(String text) {
        return List.of(text.replaceAll("https?://", "").split("[\\s,)]+", 0));
    }

    private static String newestDetach(List<String> words) {
        return words.get(words.size() - 1);
    }

    /** Returns the interceptor for this endpoint's channel. */
    ClientInterceptor at(Endpoint endpoint) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> listener, Metadata headers) {
                        boolean isForOneMember = headers.containsKey(DetachHeader.KEY);
                        if (!UNGUARDED.matcher(method.getFullMethodName()).lookingAt()) {
                            addTo(headers);
                        }
                        super.start(recording(endpoint, isForOneMember, listener), headers);
                    }
                };
            }
        };
    }

    /** Records a refusal, and passes it on as {@code UNAVAILABLE}, because another endpoint may serve the call. */
    private <A> ClientCall.Listener<A> recording(
            Endpoint endpoint, boolean isForOneMember, ClientCall.Listener<A> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onMessage(A message) {
                ResponseHeader header = StandbyEndpointTracker.header(message);
                if (header != null && !header.getStandby() && !isForOneMember) {
                    servedBy = header.getClusterId();
                }
                super.onMessage(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                String text = String.valueOf(status.getDescription());
                if (isRefusal(text)) {
                    refused(endpoint, text);
                }
                super.onClose(isRefusal(text) ? Status.UNAVAILABLE.withDescription(text) : status, trailers);
            }
        };
    }
}
