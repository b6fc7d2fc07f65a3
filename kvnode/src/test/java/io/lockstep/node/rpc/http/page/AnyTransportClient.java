package io.lockstep.node.rpc.http.page;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.proto.write.BatchResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Sends a request that is given as JSON, and returns the first response or the error as text. A token may be null. */
final class AnyTransportClient implements AutoCloseable {
    private final URI endpoint;
    private final ManagedChannel channel;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    AnyTransportClient(String url) {
        endpoint = URI.create(url);
        channel = NettyChannelBuilder.forAddress(endpoint.getHost(), endpoint.getPort())
                .usePlaintext()
                .build();
    }

    <Q, R> String grpc(MethodDescriptor<Q, R> method, String token, String json) throws Exception {
        Metadata metadata = new Metadata();
        if (token != null) {
            metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        CompletableFuture<String> first = new CompletableFuture<>();
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        // Only these responses carry errors. A backup may contain the text of one.
                        first.complete(
                                response instanceof BatchResponse || response instanceof WatchResponse
                                        ? response.toString()
                                        : "OK");
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.complete(status.toString());
                    }
                },
                metadata);
        Message request = GatewayJson.parse(
                ByteString.copyFromUtf8(json), GatewayJson.prototype(method.getRequestMarshaller()), 1 << 20);
        call.request(1);
        call.sendMessage(method.parseRequest(request.toByteString().newInput()));
        call.halfClose();
        try {
            return first.get(1, TimeUnit.MINUTES);
        } finally {
            call.cancel("done", null);
        }
    }

    String http(String method, String path, String token, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(endpoint.resolve(path))
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (token != null) {
            request.header("Authorization", token);
        }
        try (Stream<String> lines =
                http.send(request.build(), HttpResponse.BodyHandlers.ofLines()).body()) {
            return lines.findFirst().orElse("");
        }
    }

    String webSocket(String path, String token, String json) throws Exception {
        WebSocket.Builder builder = http.newWebSocketBuilder();
        if (token != null) {
            builder.header("Authorization", token);
        }
        CompletableFuture<String> first = new CompletableFuture<>();
        WebSocket socket = builder.buildAsync(
                        URI.create("ws://" + endpoint.getAuthority() + path), new WebSocket.Listener() {
                            private final StringBuilder text = new StringBuilder();

                            @Override
                            public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
                                text.append(part);
                                if (last) {
                                    first.complete(text.toString());
                                } else {
                                    from.request(1);
                                }
                                return null;
                            }
                        })
                .get(1, TimeUnit.MINUTES);
        try {
            return socket.sendText(json, true).thenCompose(sent -> first).get(1, TimeUnit.MINUTES);
        } finally {
            socket.abort();
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
