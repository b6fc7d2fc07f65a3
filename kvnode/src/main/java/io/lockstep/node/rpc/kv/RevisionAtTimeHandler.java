package io.lockstep.node.rpc.kv;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.time.TimestampFormat;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Serves {@code RevisionAt}. An ambiguous time is an error unless the client asks for candidates. */
record RevisionAtTimeHandler(ReadExecutor reads, LongSupplier wallMillis) {
    /** How long one call may use a thread of the read pool to scan the history. */
    private static final Duration MAX_SCAN = Duration.ofSeconds(3);

    CompletableFuture<RevisionAtResponse> revisionAt(RevisionAtRequest request, RpcCall call) {
        long nowMillis = wallMillis.getAsLong();
        RevisionAtRequest dated = request.getNowMillis() != 0
                ? request
                : request.toBuilder().setNowMillis(nowMillis).build();
        return reads.read(
                call,
                ReadConsistency.of(request, call.consistency()),
                ReadExecutor.Cost.SCAN,
                (view, header) -> find(view, dated, call)
                        .setHeader(header)
                        .setClusterMillis(nowMillis)
                        .build());
    }

    private static RevisionAtResponse.Builder find(ReadView view, RevisionAtRequest request, RpcCall call) {
        long endNanos = System.nanoTime() + call.maxQueueWaitNanos(MAX_SCAN);
        RevisionAtResponse.Builder found = view.revisionAt(request, () -> {
            if (System.nanoTime() - endNanos > 0) {
                throw new KvException.Failed(KvError.TIMES_UNREAD);
            }
        });
        if (found.getCandidatesCount() > 0 && !request.getListCandidates()) {
            throw new KvException.Rejected(
                    KvError.TIME_AMBIGUOUS,
                    found.getCandidatesList().stream()
                            .map(RevisionAtTimeHandler::inWords)
                            .collect(Collectors.joining(", or ")));
        }
        return found;
    }

    private static String inWords(RevisionAtResponse.Candidate candidate) {
        return candidate.getRevision() == 0
                ? "one that is compacted"
                : candidate.getRevision()
                        + (candidate.getMillis() == 0 ? "" : " of " + TimestampFormat.of(candidate.getMillis()));
    }
}
