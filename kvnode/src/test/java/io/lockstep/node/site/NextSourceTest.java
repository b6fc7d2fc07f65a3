package io.lockstep.node.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lockstep.proto.site.Site;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class NextSourceTest {
    private static final Site NEXT = Site.newBuilder().addEndpoints("b:2379").build();

    static List<Exception> passing() {
        return List.of(
                OtherSite.refusal("b:2379 does not lead"),
                Status.UNAVAILABLE.asRuntimeException(),
                Status.DEADLINE_EXCEEDED.asRuntimeException());
    }

    static List<Exception> lasting() {
        return List.of(new NextSource.HistoryMayDiffer(), Status.OUT_OF_RANGE.asRuntimeException());
    }

    @ParameterizedTest
    @MethodSource("passing")
    void problem_failureMayPass_doesNotAdviseToForce(Exception failure) {
        assertThat(NextSource.problem(NEXT, new CompletionException(failure)))
                .contains("has yielded to b:2379")
                .doesNotContain("--force");
    }

    @ParameterizedTest
    @MethodSource("lasting")
    void problem_historiesMayDiffer_namesTheCommand(Exception failure) {
        assertThat(NextSource.problem(NEXT, new CompletionException(failure)))
                .contains("kv site follow b:2379 --force");
    }
}
