package io.lockstep.cli.output;

import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchResponse;

/** The format {@code -w protobuf}. As in etcdctl, nothing separates one response from the next. */
record ProtobufPrinter() implements ResponsePrinter {
    @Override
    public void get(OutputBuffer out, RangeResponse response) {
        out.add(response.toByteString());
    }

    @Override
    public void put(OutputBuffer out, PutResponse response) {
        out.add(response.toByteString());
    }

    @Override
    public void delete(OutputBuffer out, DeleteRangeResponse response) {
        out.add(response.toByteString());
    }

    @Override
    public void txn(OutputBuffer out, TxnResponse response) {
        out.add(response.toByteString());
    }

    @Override
    public void watch(OutputBuffer out, WatchResponse response) {
        out.add(response.toByteString());
    }
}
