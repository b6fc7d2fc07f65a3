package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.ProposalListener;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The completion callback (in JRaft's terms, the closure) of one proposal. It notifies the proposal's listener only
 * once, even if JRaft runs the callback twice.
 */
public final class ProposalClosure implements Closure {
    private static final Logger LOG = LoggerFactory.getLogger(ProposalClosure.class);

    private final ProposalListener listener;
    /** Whether the closure has run. Set by JRaft's threads, or by the proposing thread after an exception. */
    private final AtomicBoolean ended = new AtomicBoolean();

    public ProposalClosure(ProposalListener listener) {
        this.listener = listener;
    }

    @Override
    public void run(Status status) {
        if (!ended.compareAndSet(false, true)) {
            return;
        }
        try {
            if (status.isOk()) {
                listener.committed();
            } else if (ProposalStatusClassifier.classify(status) instanceof KvException.Failed failed) {
                listener.failed(failed);
            } else {
                listener.unknown(new KvException.Unknown(
                        ProposalStatusClassifier.classify(status).error()));
            }
        } catch (RuntimeException e) {
            LOG.error("a proposal's listener failed", e);
        }
    }
}
