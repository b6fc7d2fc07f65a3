package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class BankCheckerTest {
    private static CheckResult check(Map<String, Long> balances, boolean overdraft) {
        return BankChecker.check(List.of(new BankChecker.Audit(balances, "audit")), 10, overdraft);
    }

    @Test
    void check_allMoneyThereAndNobodyBelowZero_isValid() {
        assertThat(check(Map.of("a", 10L, "b", 0L), false))
                .isEqualTo(new CheckResult("bank", Verdict.VALID, "1 audits, each with a sum of 10", List.of()));
    }

    @Test
    void check_moneyMissingOrOwed_isInvalid() {
        assertThat(check(Map.of("a", 9L), false).problems())
                .containsExactly("the accounts hold 9 instead of 10: audit");
        assertThat(check(Map.of("a", 12L, "b", -2L), false).problems()).containsExactly("b holds -2: audit");
        assertThat(check(Map.of("a", 12L, "b", -2L), true).problems()).isEmpty();
    }

    @Test
    void check_noAudit_isUnknown() {
        assertThat(BankChecker.check(List.of(), 10, false).verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
