package io.lockstep.node.serve.propose;

import static io.lockstep.node.Interleavings.explore;
import static io.lockstep.node.Interleavings.inParallel;
import static io.lockstep.node.Interleavings.require;

import com.google.protobuf.ByteString;
import io.lockstep.proto.forward.ForwardId;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A request arrives on a follower's old connection, and the query for its outcome on the new one. */
@Tag("full")
@Tag("lincheck")
class ForwardOutcomeTableLincheckTest {
    private static final ForwardOutcomeTable.Key KEY =
            new ForwardOutcomeTable.Key(1, 2, ForwardId.getDefaultInstance());
    private static final ForwardOutcomeTable.Key OF_NEXT_TERM =
            new ForwardOutcomeTable.Key(2, 2, ForwardId.getDefaultInstance());

    private static final class Request {
        private final ForwardOutcomeTable table = new ForwardOutcomeTable();
        private final CompletableFuture<ByteString> response = new CompletableFuture<>();
        private boolean admitted;
        private CompletableFuture<ByteString> outcome;

        void arrive() {
            admitted = table.admit(KEY, response);
        }

        void query() {
            outcome = table.outcome(KEY);
        }

        boolean isReportedTruly() {
            return admitted ? outcome == response : outcome.getNow(null) == ForwardedCommands.CANCELLED;
        }
    }

    @Test
    void request_isEitherAdmittedOrCancelled() {
        explore(() -> {
            Request request = new Request();
            return inParallel(request::arrive, request::query)
                    .then(() -> require(request.isReportedTruly(), "the query reports another outcome"));
        });
    }

    @Test
    void newTerm_makesTheOutcomeUnknownButNeverWrong() {
        explore(() -> {
            Request request = new Request();
            return inParallel(
                            request::arrive,
                            request::query,
                            () -> require(
                                    request.table.admit(OF_NEXT_TERM, new CompletableFuture<>()),
                                    "refused in its term"))
                    .then(() -> require(
                            request.isReportedTruly() || request.outcome.getNow(null) == ForwardedCommands.UNKNOWN,
                            "the query reports another outcome"));
        });
    }
}
