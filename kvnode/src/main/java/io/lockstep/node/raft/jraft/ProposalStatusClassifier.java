package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;

/**
 * Translates the status of a proposal from JRaft: did it definitely not enter the log, or is the outcome unknown?
 *
 * <p>The error code alone is not always enough. JRaft uses EPERM both for "Is not leader.", which it says before the
 * entry is in the log, and for "Leader stepped down", when the next leader may still commit the entry. So only the
 * statuses listed here are definite failures. They come from the places in JRaft's NodeImpl that refuse an entry before
 * they append it. Everything else is unknown.
 */
public final class ProposalStatusClassifier {
    private ProposalStatusClassifier() {}

    public static KvException classify(Status status) {
        String text = status.getErrorMsg() == null ? "" : status.getErrorMsg();
        return switch (status.getRaftError()) {
            case EPERM ->
                text.equals("Is not leader.") || text.startsWith("expected_term=")
                        ? new KvException.Failed(KvError.LEADER_CHANGED)
                        : new KvException.Unknown(KvError.LEADER_CHANGED);
            case EBUSY ->
                text.startsWith("Is transferring leadership")
                        ? new KvException.Failed(KvError.LEADER_CHANGED)
                        : new KvException.Failed(KvError.TOO_MANY_REQUESTS);
            case ENODESHUTDOWN -> new KvException.Failed(KvError.STOPPED);
            case EINTERNAL ->
                text.equals("Fail to append task.")
                        ? new KvException.Failed(KvError.LEADER_CHANGED)
                        : new KvException.Unknown(KvError.TIMEOUT);
            case ESTATEMACHINE, EIO, ESHUTDOWN, EHOSTDOWN, EBADNODE -> new KvException.Unknown(KvError.STOPPED);
            default -> new KvException.Unknown(KvError.TIMEOUT);
        };
    }
}
