package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.share.SharedPrefixSetup;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Leave;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.ShareStatusResponse;
import io.lockstep.proto.share.SharesGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Manages shared prefixes, whose keys several sites write at the same time (active-active replication). "This site" is
 * the cluster that the client's endpoints belong to. Changes need the role root if auth is on. Except for
 * {@link #share} and {@link #change}, they affect only this site, and return all of its shared prefixes. Thread safe;
 * nothing blocks.
 */
public final class Shares {
    private final KvClient client;
    private final RpcCaller caller;

    Shares(KvClient client) {
        this.client = client;
        this.caller = client.caller();
    }

    /** Returns the shared prefixes that the user may read, in key order. The site needs a majority of its members. */
    public CompletableFuture<List<SharedPrefix>> status() {
        return status(false);
    }

    /** Returns the shared prefixes as the member that answers knows them, even without a majority. */
    public CompletableFuture<List<SharedPrefix>> staleStatus() {
        return status(true);
    }

    private CompletableFuture<List<SharedPrefix>> status(boolean stale) {
        ShareStatusRequest request =
                ShareStatusRequest.newBuilder().setSerializable(stale).build();
        return caller.forUser(
                caller.localRead(SharesGrpc.getStatusMethod(), request).thenApply(Shares::prefixes));
    }

    /**
     * Shares the prefix between this site and another one. If either has peers already, all sites are connected with
     * each other; those peers are called with the certificates and the user of the client whose site knows them.
     *
     * <p>The call checks all sites first, and changes nothing if it must refuse. It completes when all links work in
     * both directions; existing keys may still be on their way then. Repeat it after any failure: it completes an
     * unfinished setup.
     *
     * @param other a client of the other site
     * @return the prefix at this site. The future fails with a {@link DefiniteFailure} if nothing has changed, and
     *     otherwise with an {@link UnknownOutcome}, which names the problem of a link that does not work
     */
    public CompletableFuture<SharedPrefix> share(String prefix, KvClient other, ShareOptions options) {
        requireNonNull(prefix, "prefix");
        SharedPrefixSetup setup = setup(prefix, options);
        return caller.forUser(Futures.map(setup.connect(other.shares().entry(), options.saver()), SharedPrefix::of));
    }

    /**
     * Sets the rule and the retention of a shared prefix at all of its sites. A setting that the options omit keeps the
     * value that it has at this site. All sites must be reachable. The call fails like
     * {@link #share}, and can be repeated; the links stop while the sites disagree. The retention of open conflicts
     * restarts.
     */
    public CompletableFuture<SharedPrefix> change(String prefix, ShareOptions options) {
        requireNonNull(prefix, "prefix");
        SharedPrefixSetup setup = setup(prefix, options);
        return caller.forUser(Futures.map(setup.changeSettings(), SharedPrefix::of));
    }

    private SharedPrefixSetup setup(String prefix, ShareOptions options) {
        return new SharedPrefixSetup(
                options.setupRequest(
                        ByteString.copyFromUtf8(prefix), caller.balancer().policy()),
                entry());
    }

    private SharedPrefixSetup.Entry entry() {
        return new SharedPrefixSetup.Entry(caller, endpoints -> {
            KvClient peer = client.sibling(endpoints);
            return new SharedPrefixSetup.PeerConnection(peer.caller(), peer::close);
        });
    }

    /**
     * Stops sharing the prefix at this site. Its visible keys stay, as ordinary keys. The peers wait for this site
     * until they {@link #expel} it.
     *
     * @param force stop even if conflicts are open, or a peer lacks some of this site's writes
     */
    public CompletableFuture<List<SharedPrefix>> unshare(String prefix, boolean force) {
        requireNonNull(prefix, "prefix");
        return change(about(prefix).setLeave(Leave.newBuilder().setForce(force)));
    }

    /** Forgets a peer, so that deletions and {@link Ack#SITES} don't wait for it. If it returns, it is refused. */
    public CompletableFuture<List<SharedPrefix>> expel(String prefix, String peer) {
        requireNonNull(prefix, "prefix");
        requireNonNull(peer, "peer");
        return change(about(prefix).setExpel(peer));
    }

    /** Cuts the links to these peers in both directions, or to all peers if none is named. All sites keep writing. */
    public CompletableFuture<List<SharedPrefix>> cut(String prefix, String... peers) {
        requireNonNull(prefix, "prefix");
        requireNonNull(peers, "peers");
        return setLinks(prefix, List.of(peers), true);
    }

    /**
     * Reconnects the links to these peers, or to all peers if none is named. This undoes a {@link #cut} at this site,
     * and also turns on the links that are off after a restore.
     */
    public CompletableFuture<List<SharedPrefix>> heal(String prefix, String... peers) {
        requireNonNull(prefix, "prefix");
        requireNonNull(peers, "peers");
        return setLinks(prefix, List.of(peers), false);
    }

    /** Accepts a peer's clock although it is far ahead. The times of this site's next writes jump ahead with it. */
    public CompletableFuture<List<SharedPrefix>> acceptClock(String prefix, String peer) {
        requireNonNull(prefix, "prefix");
        requireNonNull(peer, "peer");
        return change(about(prefix).setAcceptClock(peer));
    }

    private CompletableFuture<List<SharedPrefix>> setLinks(String prefix, List<String> peers, boolean cut) {
        return change(
                about(prefix).setLinks(SetLinks.newBuilder().addAllSites(peers).setCut(cut)));
    }

    private static ChangeShareRequest.Builder about(String prefix) {
        return ChangeShareRequest.newBuilder().setPrefix(ByteString.copyFromUtf8(prefix));
    }

    private CompletableFuture<List<SharedPrefix>> change(ChangeShareRequest.Builder request) {
        return caller.forUser(
                caller.write(SharesGrpc.getChangeMethod(), request.build()).thenApply(Shares::prefixes));
    }

    private static List<SharedPrefix> prefixes(ShareStatusResponse response) {
        return response.getSharesList().stream().map(SharedPrefix::of).toList();
    }
}
