package io.lockstep.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.process.ProblemList;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class CombinedFaultTest {
    private static final Fault HEALTHY = Fault.of(() -> ProblemList.NONE, () -> ProblemList.NONE);

    private static Fault reporting(String problem) {
        return Fault.of(() -> ProblemList.of(problem), () -> ProblemList.of(problem));
    }

    private static Fault throwing(String message) {
        Fault.Phase fail = () -> {
            throw new IOException(message);
        };
        return Fault.of(fail, fail);
    }

    @Test
    void problems_ofBothFaults_stayApart() throws IOException {
        CombinedFault both = new CombinedFault(reporting("n1 was not killed"), reporting("n2 finds no leader"), "");

        assertThat(both.begin().messages()).containsExactly("n1 was not killed", "n2 finds no leader");
        assertThat(both.end().describe()).isEqualTo("n2 finds no leader; n1 was not killed");
    }

    @Test
    void begin_innerFaultThrows_keepsTheOuterProblem() throws IOException {
        CombinedFault both = new CombinedFault(reporting("outer"), throwing("inner"), "");

        assertThat(both.begin().messages()).containsExactly("outer", "inner");
    }

    @Test
    void end_bothFaultsThrow_reportsBothUnderTheirName() {
        CombinedFault both = new CombinedFault(throwing("outer"), throwing("inner"), "a during b");

        assertThat(both.end().messages()).containsExactly("a during b: inner", "a during b: outer");
    }

    @Test
    void problems_bothFaultsWork_areNone() throws IOException {
        CombinedFault both = new CombinedFault(HEALTHY, HEALTHY, "a during b");

        assertThat(both.begin().and(both.end()).messages()).isEmpty();
    }
}
