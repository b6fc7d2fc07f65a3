package io.lockstep.node.rpc.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.AuthRoleGetRequest;
import io.lockstep.api.AuthUserGetRequest;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.auth.LogIns;
import io.lockstep.node.state.auth.Asker;
import io.lockstep.node.state.auth.LeaseKeys;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.RequestAccess;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.Prefixes;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.site.SharedRowsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a caller, and checks it against the permissions of one view. Never waits. A failed check throws a
 * {@link KvException.Rejected}: USER_EMPTY, INVALID_AUTH_TOKEN, AUTH_OLD_REVISION or PERMISSION_DENIED.
 */
final class CallerAccess {
    private final LogIns logIns;

    CallerAccess(LogIns logIns) {
        this.logIns = logIns;
    }

    /** Checks the call against its access rule. */
    void check(RpcCall call, ReadView view) {
        Permissions permissions = view.permissions();
        if (!permissions.enabled()) {
            return;
        }
        switch (call.rule()) {
            case OPEN -> {}
            case USER -> permissions.requireUser(asker(call, permissions));
            case ROOT -> permissions.requireRoot(asker(call, permissions));
            case SELF -> checkSelf(call.request(), asker(call, permissions), permissions);
            case KEYS -> checkKeys(call.request(), keys(call, view), view);
        }
    }

    private static void checkSelf(@Nullable Message request, Asker asker, Permissions permissions) {
        if (request instanceof AuthUserGetRequest get) {
            permissions.requireSelfOrRoot(asker, get.getName());
        } else if (request instanceof AuthRoleGetRequest get) {
            permissions.requireRoleOrRoot(asker, get.getRole());
        } else {
            permissions.requireRoot(asker);
        }
    }

    /**
     * Checks the keys of a request that is answered from a view. Other requests that name keys are checked by
     * {@link Authorization}, or when they are applied.
     */
    private static void checkKeys(@Nullable Message request, RequestAccess access, ReadView view) {
        if (request instanceof RangeRequest range) {
            access.range(range);
        } else if (request instanceof TxnRequest txn) {
            access.txn(txn);
        } else if (request instanceof LeaseTimeToLiveRequest lease) {
            if (lease.getKeys()) {
                access.requireLeaseKeysReadable(lease.getID());
            }
        } else if (request instanceof LeaseLeasesRequest) {
            view.leases(LeaseReader::all).forEach(lease -> access.requireLeaseKeysReadable(lease.id()));
        } else if (request instanceof PullRequest pull) {
            requirePrefix(access, pull.getPrefix());
        } else if (request instanceof SharedRowsRequest) {
            access.requireRead(ByteString.copyFrom(new byte[1]), ByteString.copyFrom(new byte[1]));
        } else if (request instanceof ResolveRequest resolve) {
            access.requireRead(resolve.getKey(), ByteString.EMPTY);
        } else if (request instanceof ConflictsRequest conflicts) {
            access.requireRead(conflicts.getKey(), conflicts.getRangeEnd());
        } else if (request instanceof NextConflictsRequest next) {
            access.requireRead(next.getKey(), next.getRangeEnd());
        } else {
            throw new KvException.Rejected(KvError.PERMISSION_DENIED);
        }
    }

    static void requirePrefix(RequestAccess access, ByteString prefix) {
        access.requireRead(prefix, Prefixes.rangeEnd(prefix));
    }

    /** Returns the caller's permissions for keys. Auth must be enabled in the view. */
    RequestAccess keys(RpcCall call, ReadView view) {
        Permissions permissions = view.permissions();
        return RequestAccess.of(permissions, asker(call, permissions), leaseKeys(view));
    }

    static LeaseKeys leaseKeys(ReadView view) {
        return (lease, from) -> view.leases(table -> table.nextKey(lease, from));
    }

    /** Identifies the caller by its token or, without a token, by its certificate. */
    Asker asker(RpcCall call, Permissions permissions) {
        String token = call.credentials().token();
        if (token == null) {
            String name = certificateName(call.credentials());
            return name == null ? Asker.NOBODY : new Asker(name, permissions.revision());
        }
        Asker asker = logIns.tokens().asker(token, permissions);
        if (asker == null) {
            throw new KvException.Rejected(KvError.INVALID_AUTH_TOKEN);
        }
        if (Long.compareUnsigned(asker.authRevision(), permissions.revision()) < 0) {
            throw new KvException.Rejected(KvError.AUTH_OLD_REVISION);
        }
        return asker;
    }

    /** Whether the call has neither a token nor a certificate that identifies a user. */
    boolean isAnonymous(RpcCall call) {
        return call.credentials().token() == null && certificateName(call.credentials()) == null;
    }

    private @Nullable String certificateName(Credentials credentials) {
        return logIns.certificateNames() ? credentials.commonName() : null;
    }
}
