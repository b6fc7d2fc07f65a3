package io.lockstep.spring;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.OnPropertyListCondition;

/** The condition that {@code lockstep.endpoints} is set. If it is not, Spring's condition report names the property. */
final class OnEndpointsCondition extends OnPropertyListCondition {
    OnEndpointsCondition() {
        super("lockstep.endpoints", () -> ConditionMessage.forCondition("Lockstep"));
    }
}
