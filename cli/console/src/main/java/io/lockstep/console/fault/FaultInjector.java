package io.lockstep.console.fault;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Injects and ends the faults that the page offers. Members are identified by their addresses. */
public interface FaultInjector {

    /** A fault, or its end. */
    enum Action {
        KILL,
        PAUSE,
        SLOW,
        CUT,
        /** Ends any fault, and restarts a member that is dead. */
        HEAL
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
