package io.lockstep.node.site.role;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.site.follow.FollowException;
import io.lockstep.node.site.follow.LocalStandbyNode;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceHeadRevision;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.mvcc.AllChangesFilter;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.site.SiteRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Gives the follower of another site access to this standby's state and write path. */
public record StandbyMember(LocalMember member, LocalSiteContext self, RemoteSiteClients others, SourceUserCopier users)
        implements LocalStandbyNode {
    /** How many recent revisions are sampled to estimate the number of keys that a revision changes. */
    private static final int JUDGED_REVISIONS = 100;

    private static final ChangeChunk.Limit JUDGED_CHANGES = new ChangeChunk.Limit(10_000, 4 << 20, 4 << 20);

    private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

    @Override
    public boolean leads() {
        return member.leads();
    }

    @Override
    public long revision() {
        return member.state().revision();
    }

    @Override
    public long compactRevision() {
        try (ReadView view = member.view()) {
            return view.compactRevision();
        }
    }

    @Override
    public double keysPerRevision() {
        try (ReadView view = member.view()) {
            long from = view.revision() - JUDGED_REVISIONS + 1;
            if (from <= view.compactRevision()) {
                return 0;
            }
            ChangeChunk newest = view.changes(from, JUDGED_CHANGES, new AllChangesFilter());
            return newest.changes().size() / (double) (newest.to() - from + 1);
        }
    }

    @Override
    public SiteRecord site() {
        return member.state().site();
    }

    @Override
    public CompletableFuture<CommandResult> propose(Command.Builder command, long deadlineNanos) {
        int leases = command.getFollow().getLeasesCount()
                + command.getPlace().getKeys().getLeasesCount();
        Optional<String> objection =
                leases == 0 ? Optional.empty() : self.setup().capacity().objectionToLeases(leases);
        return objection.isPresent()
                ? CompletableFuture.failedFuture(new FollowException(objection.get()))
                : member.proposer().propose(command, deadlineNanos);
    }

    @Override
    public boolean hasOtherTtl(long id, long ttlSeconds) {
        try (ReadView view = member.view()) {
            return view.leases(table -> table.find(id))
                    .filter(lease -> lease.ttlSeconds() != ttlSeconds)
                    .isPresent();
        }
    }

    @Override
    public CompletableFuture<SourceHeadRevision> verify(SourceClient source) {
        return new SourceHistoryVerifier(self, others, users).verify(source);
    }

    @Override
    public CompletableFuture<?> copyUsers(SourceClient source) {
        return users.copyBeforeKeys(source);
    }

    @Override
    public boolean isShared(ByteString key) {
        return member.state().shares().stream().anyMatch(share -> key.startsWith(share.getPrefix()));
    }

    @Override
    public CompletableFuture<Long> inherit(SourceClient source) {
        return new SourceShareCopier(self, source).copy();
    }

    @Override
    public long keyCount() {
        try (ReadView view = member.view()) {
            return view.range(allFrom(ALL_KEYS).setCountOnly(true).build()).count();
        }
    }

    @Override
    public List<KeyValue> keys(ByteString from, int maxBytes) {
        try (ReadView view = member.view()) {
            List<KeyValue> keys = new ArrayList<>();
            for (ByteString encoded : view.chunkWithCopy(
                            allFrom(from).setKeysOnly(true).build(), maxBytes)
                    .encodedKvs()) {
                keys.add(KeyValue.parseFrom(encoded));
            }
            return keys;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a key on disk is damaged", e);
        }
    }

    private static RangeRequest.Builder allFrom(ByteString from) {
        return RangeRequest.newBuilder().setKey(from).setRangeEnd(ALL_KEYS);
    }
}
