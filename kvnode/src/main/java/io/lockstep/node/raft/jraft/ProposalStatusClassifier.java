package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;

/**
 * Classifies the status that JRaft reports for a failed proposal. Either the entry definitely did not enter the log, or
 * the outcome is unknown.
 *
 * <p>The error code alone is not always enough. For example, JRaft uses EPERM with two messages. It reports "Is not
 * leader." before the entry is in the log. It reports "Leader stepped down" when the entry may be in the log, so that
 * the next leader may still commit it.
 *
 * <p>Only the statuses that this class lists are treated as definite failures. They come from the places where JRaft's
 * NodeImpl refuses an entry before appending it. For every other status, the outcome is unknown.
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
