package io.lockstep.node.rpc.http.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.rpc.ErrorMapping;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/** Parses and prints the gateway's messages as etcd's JSON, and converts HTTP headers to gRPC metadata. */
public final class GatewayJson {
    static final String METADATA_PREFIX = "grpc-metadata-";
    static final String LOCKSTEP_PREFIX = "lockstep-";
    private static final String TOKEN_HEADER = "authorization";
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private GatewayJson() {}

    /** Returns the default instance of the message type that a generated marshaller handles. */
    public static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        if (marshaller instanceof PrototypeMarshaller<?> typed
                && typed.getMessagePrototype() instanceof Message message) {
            return message;
        }
        throw new IllegalArgumentException("not a generated marshaller: " + marshaller);
    }

    /**
     * Reads a request from JSON.
     *
     * @param prototype the default instance of the method's request type
     * @throws ErrorMapping.Unreadable with a message that says what is wrong, but never quotes the body
     */
    public static Message parse(ByteString body, Message prototype, int maxBytes) {
        Message.Builder request = prototype.newBuilderForType();
        JsonRequestParser.merge(body, request);
        Message built = request.build();
        if (built.getSerializedSize() > maxBytes) {
            throw new ErrorMapping.Unreadable(ErrorMapping.messageTooLarge(built.getSerializedSize(), maxBytes));
        }
        return built;
    }

    public static String print(MessageOrBuilder response) {
        try {
            return PRINTER.print(response);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prints the events of a serialised watch response that has no other field, with commas between them. */
    public static byte[] printEvents(byte[] response) {
        ByteString.Output json = ByteString.newOutput();
        try {
            CodedInputStream in = CodedInputStream.newInstance(response);
            while (in.readTag() != 0) {
                if (json.size() > 0) {
                    json.write(',');
                }
                json.write(print(Event.parseFrom(in.readByteBuffer())).getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return json.toByteString().toByteArray();
    }

    /**
     * Converts headers to gRPC metadata. As in etcd, that applies to {@code Authorization} and to headers with the
     * prefix {@code Grpc-Metadata-}. Lockstep's own headers need no such prefix.
     */
    public static Metadata metadata(HttpHeaders headers) {
        GrpcTimeout.check(headers);
        Metadata metadata = new Metadata();
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (name.startsWith(METADATA_PREFIX) && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                put(metadata, name.substring(METADATA_PREFIX.length()), header.getValue());
            } else if (name.startsWith(LOCKSTEP_PREFIX) || name.equals(TOKEN_HEADER)) {
                put(metadata, name, header.getValue());
            }
        }
        return metadata;
    }

    private static void put(Metadata metadata, String name, String value) {
        try {
            metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        } catch (IllegalArgumentException e) {
            throw new ErrorMapping.Unreadable("header " + METADATA_PREFIX + name + " is not valid metadata");
        }
    }
}
