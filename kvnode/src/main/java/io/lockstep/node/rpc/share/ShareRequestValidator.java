package io.lockstep.node.rpc.share;

import io.lockstep.api.Ack;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.caller.ConsistencyHeaders;
import io.lockstep.node.rpc.kv.RequestValidator;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.share.ShareJoinRules;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.ResolveRequest;

/**
 * Rejects requests about shared prefixes that are invalid by themselves. The rules in {@code share} check the rest
 * against the state.
 */
final class ShareRequestValidator {
    private final RequestValidator common;

    ShareRequestValidator(RequestValidator common) {
        this.common = common;
    }

    /** Keeps an invalid change out of the log. */
    void change(ChangeShareRequest request) {
        common.size(request);
        require(!request.getPrefix().isEmpty(), "the prefix is empty: name one, such as carts/");
        require(
                request.getChangeCase() != ChangeShareRequest.ChangeCase.CHANGE_NOT_SET,
                "the request has no change: set join, leave, expel, links, accept_clock or terms");
        if (request.hasTerms()) {
            ShareJoinRules.requireValid(request.getTerms());
        }
        if (request.hasJoin()) {
            ShareJoinRules.requireValid(request.getJoin());
            request.getJoin().getPeersList().forEach(ShareRequestValidator::endpoints);
        }
    }

    private static void endpoints(Peer peer) {
        try {
            peer.getEndpointsList().forEach(SourceClient::address);
        } catch (IllegalArgumentException e) {
            throw new KvException.Rejected(KvError.SHARE_REQUEST_INVALID, String.valueOf(e.getMessage()));
        }
    }

    void pull(PullRequest request) {
        common.size(request);
        require(!request.getPrefix().isEmpty(), "the prefix is empty: name a shared one");
        notNegative("wait_millis", request.getWaitMillis());
    }

    void conflicts(ConflictsRequest request) {
        RequestValidator.keyGiven(request.getKey());
        notNegative("limit", request.getLimit());
    }

    void nextConflicts(NextConflictsRequest request) {
        common.size(request);
        RequestValidator.keyGiven(request.getKey());
        notNegative("wait_millis", request.getWaitMillis());
    }

    /** Returns the level at which to acknowledge the resolution, which only the call's metadata can set. */
    Ack resolve(ResolveRequest request, ConsistencyHeaders fromMetadata) {
        common.size(request);
        RequestValidator.keyGiven(request.getKey());
        if (request.getKeepsFirstOfCount() == 0) {
            require(request.getReplacesCount() > 0, "replaces is empty: name all versions of the conflict");
        } else {
            require(
                    request.getReplacesCount() == 0
                            && !request.getDelete()
                            && request.getValue().isEmpty(),
                    "keeps_first_of takes the place of replaces, delete and value: leave those out");
        }
        require(
                !request.getDelete() || request.getValue().isEmpty(),
                "a deletion has no value: set either delete or value");
        return common.ack(Ack.ACK_UNSET, true, fromMetadata);
    }

    private static void notNegative(String field, long value) {
        require(value >= 0, field + " is " + value + ", and must be 0 or more");
    }

    private static void require(boolean valid, String otherwise) {
        if (!valid) {
            throw new KvException.Rejected(KvError.SHARE_REQUEST_INVALID, otherwise);
        }
    }
}
