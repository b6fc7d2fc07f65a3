package io.lockstep.node.base.admission;

import io.lockstep.node.error.KvException;
import java.util.HashMap;
import java.util.Map;

/** What tests need to use a part that has a budget. */
public final class TestAdmission {
    public static final ClientId GREEDY = new ClientId("", "greedy");
    public static final ClientId MODEST = new ClientId("", "modest");

    private TestAdmission() {}

    public static AdmissionControl control() {
        return new AdmissionControl(KvException::tooManyRequests);
    }

    public static ClientId newClient() {
        return new ClientId("", new Object());
    }

    /** Returns the counts of the limits that have refused a call. */
    public static Map<String, Long> refusals(AdmissionControl control) {
        Map<String, Long> counts = new HashMap<>();
        control.forEachLimit(counts::put);
        counts.values().removeIf(count -> count == 0);
        return counts;
    }
}
