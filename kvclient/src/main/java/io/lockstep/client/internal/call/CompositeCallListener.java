package io.lockstep.client.internal.call;

import io.grpc.Metadata;
import io.lockstep.client.CallListener;
import io.lockstep.client.CallReport;

/** Notifies the second listener even if the first one throws. */
public record CompositeCallListener(CallListener first, CallListener second) implements CallListener {
    @Override
    public void onCallEnded(CallReport report) {
        try {
            first.onCallEnded(report);
        } finally {
            second.onCallEnded(report);
        }
    }

    @Override
    public OfOneCall onCallStarted(String method, Metadata headers) {
        OfOneCall one = RetryingCall.started(first, method, headers);
        OfOneCall two = RetryingCall.started(second, method, headers);
        return (report, failure) -> {
            try {
                one.onCallEnded(report, failure);
            } finally {
                two.onCallEnded(report, failure);
            }
        };
    }
}
