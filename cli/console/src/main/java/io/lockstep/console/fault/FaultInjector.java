package io.lockstep.console.fault;

import io.lockstep.proto.fault.LinkFaults;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Injects and ends the faults that the page offers. Members are identified by their addresses. */
public interface FaultInjector {

    /** How late each message of a slow member is. */
    Duration DELAY = Duration.ofMillis(200);

    /** A fault, or its end, in the order of the buttons. Faults add up. */
    enum Action {
        CUT,
        SLOW,
        PAUSE,
        KILL,
        /** Ends all cuts and delays of the site, and brings back the member if it is dead or paused. */
        HEAL;

        /** A link has two ends, and its fault is shown at the end that it separates from the majority. */
        public static @Nullable Action ofLinks(LinkFaults links, int node) {
            if (!links.majority(any -> true).contains(node)) {
                return CUT;
            }
            return links.cuttingDelaysAbove(Duration.ZERO).majority(any -> true).contains(node) ? null : SLOW;
        }
    }

    /**
     * The buttons of a member or a site.
     *
     * @param active the fault that is in effect; null if there is none
     */
    record Buttons(List<Action> offered, @Nullable Action active) {
        public static final Buttons NONE = new Buttons(List.of(), null);
    }

    Buttons ofMember(String address);

    Buttons ofSite(List<String> addresses);

    void applyToMember(Action action, String address);

    void applyToSite(Action action, List<String> addresses);
}
