package io.lockstep.node.rpc.http.json;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Removes the fields that Lockstep adds to etcd's messages. Protobuf skips unknown fields, but Go's JSON parser for it
 * rejects them. So with {@code --strict-json}, only a caller that has used one of Lockstep's options gets them.
 */
public final class ExtensionFieldFilter {
    private static final int FIRST_NUMBER = 1001;

    private ExtensionFieldFilter() {}

    private static boolean isOwn(FieldDescriptor field) {
        return field.getNumber() >= FIRST_NUMBER;
    }

    public static boolean areUsedBy(HttpHeaders request) {
        return request.names().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.startsWith(GatewayJson.LOCKSTEP_PREFIX)
                        || name.startsWith(GatewayJson.METADATA_PREFIX + GatewayJson.LOCKSTEP_PREFIX));
    }

    public static boolean areUsedBy(Message request) {
        return !without(request).equals(request);
    }

    /**
     * Returns the message without Lockstep's fields, also in nested messages such as the headers within a transaction.
     */
    public static Message without(Message message) {
        // These types make up most of a long response, and have none of Lockstep's fields.
        if (message instanceof KeyValue || message instanceof Event) {
            return message;
        }
        Message.Builder rest = message.toBuilder();
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            if (isOwn(field)) {
                rest.clearField(field);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                rest.setField(
                        field,
                        entry.getValue() instanceof List<?> all
                                ? all.stream()
                                        .map(one -> without((Message) one))
                                        .toList()
                                : without((Message) entry.getValue()));
            }
        }
        return rest.build();
    }
}
