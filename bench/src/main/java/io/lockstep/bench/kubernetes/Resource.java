package io.lockstep.bench.kubernetes;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import java.util.Locale;

/** A kind of Kubernetes object, with its prefix, the number of its objects and their size. */
enum Resource {
    PODS(1_200, 4_096),
    NODES(100, 6_144),
    DEPLOYMENTS(200, 3_072),
    CONFIGMAPS(200, 2_048),
    LEASES(500, 512),
    /** Each event has a new key. */
    EVENTS(Integer.MAX_VALUE, 768);

    private static final int NAMESPACES = 20;

    final int objects;
    final int valueBytes;
    final String path = "/registry/" + name().toLowerCase(Locale.ROOT);

    Resource(int objects, int valueBytes) {
        this.objects = objects;
        this.valueBytes = valueBytes;
    }

    ByteString key(int object) {
        return ByteString.copyFromUtf8(path + "/namespace-" + object % NAMESPACES + "/object-" + object);
    }

    RangeRequest.Builder get(int object) {
        return RangeRequest.newBuilder().setKey(key(object));
    }

    ByteString prefix() {
        return ByteString.copyFromUtf8(path + "/");
    }

    ByteString prefixEnd() {
        return ByteString.copyFromUtf8(path + "0");
    }
}
