package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.BankChecker;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Transfers between accounts, and audits that read all accounts. Every audit must find the same total, however stale
 * its state is. A value consists of the balance and a number that makes the value unique.
 */
public final class BankWorkload extends ReadModifyWriteWorkload {
    static final String NAME = "bank";
    private static final String PREFIX = "bank/";
    private static final int ACCOUNTS = 6;
    private static final long FIRST_BALANCE = 100;
    private static final int SHARE_OF_TRANSFERS = 75;
    private static final int SHARE_OF_STALE_AUDITS = 30;

    private int values; // shared by the client threads, guarded by this

    BankWorkload(int threads) {
        super(threads);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Action next(int thread, SplittableRandom random) {
        Optional<Map<String, String>> accounts = found(thread).map(Found::values);
        if (accounts.isEmpty() || random.nextInt(100) >= SHARE_OF_TRANSFERS) {
            boolean stale = random.nextInt(100) < SHARE_OF_STALE_AUDITS;
            return new Action.Scan(PREFIX, stale ? Consistency.STALE : Consistency.LINEARIZABLE);
        }
        return accounts.get().isEmpty() ? open() : transfer(accounts.get(), random);
    }

    private Action open() {
        Map<String, Optional<String>> expected = new HashMap<>();
        Map<String, String> puts = new HashMap<>();
        for (int account = 0; account < ACCOUNTS; account++) {
            expected.put(PREFIX + account, Optional.empty());
            puts.put(PREFIX + account, value(FIRST_BALANCE));
        }
        return new Action.Transact(expected, puts);
    }

    private Action transfer(Map<String, String> accounts, SplittableRandom random) {
        List<Map.Entry<String, String>> left = new ArrayList<>(accounts.entrySet());
        Map.Entry<String, String> from = left.remove(random.nextInt(left.size()));
        Map.Entry<String, String> to = left.get(random.nextInt(left.size()));
        long amount = random.nextLong(1 + balance(from.getValue()));
        return new Action.Transact(
                Map.of(from.getKey(), Optional.of(from.getValue()), to.getKey(), Optional.of(to.getValue())),
                Map.of(
                        from.getKey(), value(balance(from.getValue()) - amount),
                        to.getKey(), value(balance(to.getValue()) + amount)));
    }

    private synchronized String value(long balance) {
        return balance + " #" + values++;
    }

    private static long balance(String value) {
        return Long.parseLong(value.substring(0, value.indexOf(' ')));
    }

    @Override
    public List<Action> finalReads() {
        return List.of(new Action.Scan(PREFIX, Consistency.LINEARIZABLE));
    }

    @Override
    public List<CheckResult> check(CheckerInput input) {
        List<BankChecker.Audit> audits = new ArrayList<>();
        for (Operation operation : input.history()) {
            // Skip scans that found no accounts: they ran before the accounts were created.
            if (operation.outcome() == Outcome.OK
                    && operation.action() instanceof Action.Scan
                    && !operation.known().versions().isEmpty()) {
                Map<String, Long> balances = new TreeMap<>();
                valuesOf(operation).forEach((key, value) -> balances.put(key, balance(value)));
                audits.add(new BankChecker.Audit(balances, operation.describe(input.originNanos())));
            }
        }
        return List.of(BankChecker.check(audits, ACCOUNTS * FIRST_BALANCE, false));
    }
}
