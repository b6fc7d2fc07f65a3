package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;

/** Changes the ordinary keys that clients read and watch, within the current command. */
public interface VisibleKeyWriter {
    void put(ByteString key, ByteString value);

    void delete(ByteString key);
}
