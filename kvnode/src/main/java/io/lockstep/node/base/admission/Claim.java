package io.lockstep.node.base.admission;

/** One call's part of a budget, waiting or held. Only {@link FairQueue} changes it. */
class Claim {
    enum State {
        NEW,
        WAITING,
        HELD,
        REFUSED,
        RELEASED
    }

    final ClientId client;
    long weight;
    /** What the call counts towards {@link BudgetLimits#maxWaitingWeight}. */
    long waitingWeight;

    State state = State.NEW;
    /** The order of arrival in the queue. */
    long sequence;
    /** When the claim is refused if it still waits. */
    long startByNanos;

    Claim(ClientId client, long weight) {
        this.client = client;
        this.weight = weight;
        this.waitingWeight = weight;
    }
}
