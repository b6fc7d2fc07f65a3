package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.proto.share.Peer;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class LinkFailureClassifierTest {
    private static final Peer PEER =
            Peer.newBuilder().setSite("b").addEndpoints("http://b:2379").build();

    private static LinkFailure ofResponse(KvException response) {
        Status status = ErrorMapping.toStatus(response, "Pull");
        return LinkFailureClassifier.ofPull(PEER, new CompletionException(status.asRuntimeException()));
    }

    @Test
    void pull_atAPeerThatIsBusyOrWithoutALeader_doesNotStopTheLink() {
        assertThat(ofResponse(new KvException.Failed(KvError.TOO_MANY_REQUESTS)).stops())
                .isFalse();
        assertThat(ofResponse(new KvException.Failed(KvError.NO_LEADER)))
                .isEqualTo(new LinkFailure(
                        LinkFailure.Kind.PASSING, "site b does not answer at http://b:2379: etcdserver: no leader"));
    }

    @Test
    void pull_atASupersededOrCorruptPeer_stopsTheLink() {
        assertThat(ofResponse(new KvException.Failed(KvError.SITE_SUPERSEDED)).stops())
                .isTrue();
        assertThat(ofResponse(new KvException.Rejected(KvError.CORRUPT)).stops())
                .isTrue();
    }

    @Test
    void refusal_withALineBreak_staysOneLine() {
        assertThat(ofResponse(new KvException.Rejected(KvError.SHARE_REFUSED, "one\ntwo")))
                .isEqualTo(new LinkFailure(LinkFailure.Kind.REFUSED, "site b refuses the link: one\\ntwo"));
    }

    @Test
    void merge_withAnUnknownOutcome_doesNotStopTheLink() {
        assertThat(LinkFailureClassifier.ofMerge(PEER, new KvException.Unknown(KvError.TIMEOUT))
                        .stops())
                .isFalse();
    }
}
