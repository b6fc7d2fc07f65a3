package io.lockstep.jepsen.check;

import java.util.List;
import java.util.Map;

/** Checks that money only moves: every state that was read has the same total, and no negative balance. */
public final class BankChecker {
    private static final String NAME = "bank";

    private BankChecker() {}

    /** One read of all accounts. */
    public record Audit(Map<String, Long> balances, String label) {
        public Audit {
            balances = Map.copyOf(balances);
        }
    }

    /** @param overdraft whether an account may be below zero */
    public static CheckResult check(List<Audit> audits, long total, boolean overdraft) {
        ViolationCollector violations = new ViolationCollector();
        for (Audit audit : audits) {
            long sum = audit.balances().values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
            if (sum != total) {
                violations.violation("the accounts hold %d instead of %d: %s", sum, total, audit.label());
            }
            audit.balances().forEach((account, balance) -> {
                if (balance < 0 && !overdraft) {
                    violations.violation("%s holds %d: %s", account, balance, audit.label());
                }
            });
        }
        if (audits.isEmpty()) {
            violations.inconclusive("nobody read the accounts");
        }
        return violations.result(NAME, audits.size() + " audits, each with a sum of " + total);
    }
}
