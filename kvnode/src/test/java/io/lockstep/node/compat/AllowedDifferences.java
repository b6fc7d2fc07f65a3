package io.lockstep.node.compat;

import com.google.protobuf.Message;
import io.lockstep.api.DowngradeRequest;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.fixtures.EtcdBinary.Series;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Differences that are known and meant, each with its reason. Counts how often each was met. */
final class AllowedDifferences {
    /** One known difference. */
    record Allowed(String reason, Predicate<DifferentialRun.Exchange> matches) {}

    private static final String DUPLICATE_KEY = "etcdserver: duplicate key given in txn request";

    private static final Pattern FAULTS_OF_PUTS = Pattern.compile("key not found|lease not found");
    private static final Pattern FAULTS_OF_STEPS = Pattern.compile("lease not found|required revision");
    private static final Pattern UNKNOWN_SORT = Pattern.compile("sort_(order|target): \\d");

    private final List<Allowed> list;
    private final boolean checksSortOptions;
    private final Map<String, Integer> met = new TreeMap<>();

    private AllowedDifferences(boolean checksSortOptions, List<Allowed> list) {
        this.checksSortOptions = checksSortOptions;
        this.list = list;
    }

    static AllowedDifferences none() {
        return new AllowedDifferences(false, List.of());
    }

    /** Returns the intended differences between Lockstep and etcd 3.5 or 3.7. */
    static AllowedDifferences of(Series series) {
        return new AllowedDifferences(
                series == Series.V3_7,
                List.of(
                        new Allowed(
                                "a transaction has several faults: that of a put is named first, as in etcd 3.5",
                                exchange -> series == Series.V3_7
                                        && exchange.request() instanceof TxnRequest
                                        && isRefusal(exchange.expected(), FAULTS_OF_STEPS)
                                        && isRefusal(exchange.actual(), FAULTS_OF_PUTS)),
                        new Allowed(
                                "HashKV names the revision that it has hashed: Debian's etcd 3.5 names none, and 3.7 repeats a negative one",
                                exchange -> exchange.request() instanceof HashKVRequest hash
                                        && (series != Series.V3_7 || hash.getRevision() < 0)
                                        && withoutHashRevision(exchange.expected())
                                                .equals(withoutHashRevision(exchange.actual()))),
                        new Allowed(
                                "keys without values keep their leases, as in etcd 3.5",
                                exchange -> series == Series.V3_7 && EqualButForLeases.test(exchange)),
                        new Allowed(
                                "3.4 stays a valid target of a downgrade, as in Lockstep 0.7.0",
                                exchange -> exchange.request() instanceof DowngradeRequest downgrade
                                        && downgrade.getVersion().startsWith("3.4")
                                        && exchange.actual() instanceof Answer.Given),
                        new Allowed("the order among keys that the sort holds for equal", EqualInOrder::test),
                        new Allowed(
                                "what is left of a lease's time, by 2 s at most; the order of leases and of their keys",
                                EqualButForTime::test)));
    }

    private static boolean isRefusal(Answer answer, Pattern text) {
        return answer instanceof Answer.Refused refused
                && text.matcher(refused.text()).find();
    }

    private static Answer withoutHashRevision(Answer answer) {
        return answer instanceof Answer.Given given && given.message() instanceof HashKVResponse hash
                ? new Answer.Given(hash.toBuilder().clearHashRevision().build())
                : answer;
    }

    /** etcd 3.7 refuses every unknown sort option. Lockstep and etcd 3.5 ignore some, and may then change their state. */
    boolean isOnlyForOlderEtcd(Message request) {
        return checksSortOptions
                && UNKNOWN_SORT.matcher(new Answer.Given(request).toString()).find();
    }

    /**
     * Whether the oracle is not asked at all, as the subject refused, and changed nothing by it, what the oracle would do.
     */
    boolean refusesByDesign(Message request, Answer actual) {
        boolean by = mayRefuseByDesign(request)
                && actual instanceof Answer.Refused refused
                && refused.text().equals(DUPLICATE_KEY);
        if (by) {
            met.merge("a key changes at most once a revision: etcd 3.5 overlooks some of these", 1, Integer::sum);
        }
        return by;
    }

    /** Whether the subject's answer decides if the oracle may be asked. */
    static boolean mayRefuseByDesign(Message request) {
        return request instanceof TxnRequest txn && KeyChangedTwice.mayPassInEtcd(txn);
    }

    boolean explains(DifferentialRun.Exchange exchange) {
        for (Allowed allowed : list) {
            if (allowed.matches().test(exchange)) {
                met.merge(allowed.reason(), 1, Integer::sum);
                return true;
            }
        }
        return false;
    }

    /** How often each reason was met. */
    Map<String, Integer> met() {
        return met;
    }
}
