package io.lockstep.examples;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Consistency;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Found;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.Served;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A bank whose customers transfer money while auditors add up all accounts. A transfer reads both accounts stale, and
 * writes them in a transaction that fails if either has changed. An audit is one range read, so it sees one state of
 * the store: possibly an old one, but never half a transfer. The sum is therefore the same on every member and at every
 * consistency.
 */
public final class Bank {
    private final KvClient client;
    private final List<Endpoint> endpoints;
    private final Options options;
    private final ExampleKeyPrefix keyPrefix = ExampleKeyPrefix.fresh("bank");
    private final List<Auditor> auditors;
    private final LongAdder transfers = new LongAdder();
    private final LongAdder conflicts = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private long founded;

    /**
     * @param accounts the number of accounts, 2 to 100
     * @param balance the initial balance of each account
     * @param customers the number of concurrent customers
     */
    public record Options(int accounts, long balance, int customers, Duration time) {
        public Options {
            if (accounts < 2 || accounts > 100 || balance < 1 || customers < 1) {
                throw new IllegalArgumentException("accounts is " + accounts + ", balance " + balance
                        + " and customers " + customers + "; accounts must be 2 to 100, and the others at least 1");
            }
        }

        /** Returns the sum that every audit must find. */
        public long sum() {
            return accounts * balance;
        }
    }

    /**
     * The findings of one auditor.
     *
     * @param wrong the number of audits that found a wrong sum
     * @param firstWrong the first wrong sum, and where it was read
     */
    public record Audits(String consistency, StalenessSummary staleness, long wrong, Optional<String> firstWrong) {}

    /**
     * @param transfers transfers that succeeded
     * @param conflicts transfers that were abandoned because an account had changed
     * @param failed calls that definitely had no effect
     * @param unknown transfers whose outcome is unknown
     * @param finalSum the sum of all accounts at the end, read linearizably
     */
    public record Result(
            List<Audits> audits,
            long transfers,
            long conflicts,
            long failed,
            long unknown,
            long expectedSum,
            long finalSum,
            Duration took) {
        /** Whether every audit found the expected sum. */
        public boolean holds() {
            return finalSum == expectedSum && audits.stream().allMatch(each -> each.wrong() == 0);
        }
    }

    private record Auditor(
            String name,
            GetOptions how,
            StalenessHistogram staleness,
            LongAdder wrong,
            AtomicReference<@Nullable String> firstWrong) {
        static Auditor of(String name, Consistency consistency) {
            GetOptions how = GetOptions.DEFAULT.withPrefix().consistency(consistency);
            return new Auditor(name, how, new StalenessHistogram(), new LongAdder(), new AtomicReference<>());
        }

        Audits audits() {
            return new Audits(name, staleness.summary(), wrong.sum(), Optional.ofNullable(firstWrong.get()));
        }
    }

    private Bank(KvClient client, Options options) {
        this.client = client;
        this.endpoints = client.endpoints();
        this.options = options;
        this.auditors = List.of(
                Auditor.of("linearizable", Consistency.linearizable()),
                Auditor.of("at most 500 ms", Consistency.atMost(Duration.ofMillis(500))),
                Auditor.of("stale", Consistency.stale()));
    }

    /**
     * Opens the accounts, then transfers and audits until the time is up. Blocks.
     *
     * @throws ClientException if opening the accounts or reading the final sum fails
     */
    public static Result run(KvClient client, Options options) {
        return new Bank(client, options).run();
    }

    private Result run() {
        TxnResult opened = client.keys()
                .commit(Txn.of(IntStream.range(0, options.accounts())
                        .mapToObj(account -> Op.put(account(account), ExampleKeyPrefix.number(options.balance())))
                        .toArray(Op[]::new)));
        founded = opened.acked().revision().orElseThrow();
        long start = System.nanoTime();
        new SimulatedUsers()
                .add("customer", options.customers(), this::transferAll)
                .add("auditor", auditors.size(), (number, open) -> auditAll(auditors.get(number), open))
                .run(options.time());
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        long finalSum = sum(client.keys().read(keyPrefix.all(), GetOptions.DEFAULT.withPrefix()));
        keyPrefix.removeAll(client);
        return new Result(
                auditors.stream().map(Auditor::audits).toList(),
                transfers.sum(),
                conflicts.sum(),
                failed.sum(),
                unknown.sum(),
                options.sum(),
                finalSum,
                took);
    }

    private ByteString account(int number) {
        return keyPrefix.key(String.format("%03d", number));
    }

    private void transferAll(int customer, BooleanSupplier open) {
        while (open.getAsBoolean()) {
            int from = ThreadLocalRandom.current().nextInt(options.accounts());
            int to = (from + 1 + ThreadLocalRandom.current().nextInt(options.accounts() - 1)) % options.accounts();
            try {
                transfer(account(from), account(to));
            } catch (DefiniteFailure nothingHappened) {
                failed.increment();
            } catch (ClientException perhaps) {
                unknown.increment();
            }
        }
    }

    private void transfer(ByteString from, ByteString to) {
        GetOptions near = GetOptions.DEFAULT.consistency(Consistency.stale());
        Found payer = client.keys().read(from, near);
        Found payee = client.keys().read(to, near);
        if (payer.count() == 0 || payee.count() == 0) {
            return; // this member has not applied the opening of the accounts yet
        }
        long has = balance(payer.first().orElseThrow());
        long amount = Math.min(has, ThreadLocalRandom.current().nextLong(1, 1 + options.balance()));
        if (amount == 0) {
            return;
        }
        TxnResult response = client.keys()
                .commit(Txn.when(
                                unchanged(payer.first().orElseThrow()),
                                unchanged(payee.first().orElseThrow()))
                        .then(
                                Op.put(from, ExampleKeyPrefix.number(has - amount)),
                                Op.put(
                                        to,
                                        ExampleKeyPrefix.number(
                                                balance(payee.first().orElseThrow()) + amount))));
        (response.succeeded() ? transfers : conflicts).increment();
    }

    private static Compare unchanged(KeyValue seen) {
        return Compare.modRevision(seen.keyBytes()).equalTo(seen.modRevision());
    }

    private static long balance(KeyValue account) {
        return ExampleKeyPrefix.number(account.valueBytes());
    }

    /** Audits the members in turn. */
    private void auditAll(Auditor auditor, BooleanSupplier open) {
        RangeRequest all = auditor.how().toRequest(keyPrefix.all());
        for (int turn = 0; open.getAsBoolean(); turn++) {
            Endpoint member = endpoints.get(turn % endpoints.size());
            try {
                Found seen = BlockingCalls.at(client, member, all);
                if (seen.served().revision() >= founded) {
                    audit(auditor, seen, member);
                }
            } catch (ClientException memberAway) {
                failed.increment();
            }
        }
    }

    private void audit(Auditor auditor, Found seen, Endpoint member) {
        Served served = seen.served();
        auditor.staleness().add(served);
        long sum = sum(seen);
        if (sum != options.sum()) {
            auditor.wrong().increment();
            auditor.firstWrong().compareAndSet(null, sum + " at " + member + ", " + served);
        }
    }

    private static long sum(Found accounts) {
        return accounts.keyValues().stream().mapToLong(Bank::balance).sum();
    }
}
