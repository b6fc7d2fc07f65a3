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
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.auth.Login;
import io.lockstep.node.state.auth.LeaseKeyLookup;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import io.lockstep.node.state.auth.RequestAuthorizer;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.share.SharedPrefixLookup;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.site.SharedRowsRequest;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a caller, and checks it against the permissions of one view. Never waits. A failed check throws a
 * {@link KvException.Rejected}: USER_EMPTY, INVALID_AUTH_TOKEN, AUTH_OLD_REVISION or PERMISSION_DENIED.
 */
final class CallerPermissionCheck {
    private final AuthenticationMethods authentication;

    CallerPermissionCheck(AuthenticationMethods authentication) {
        this.authentication = authentication;
    }

    /** Checks the call against its access rule. */
    void check(RpcCall call, ReadView view) {
        Permissions permissions = view.permissions();
        if (!permissions.enabled()) {
            return;
        }
        switch (call.rule()) {
            case OPEN -> {}
            case USER -> permissions.requireUser(principal(call, permissions));
            case ROOT -> permissions.requireRoot(principal(call, permissions));
            case SELF -> checkSelf(call.request(), principal(call, permissions), permissions);
            case KEYS -> checkKeys(call.request(), keys(call, view), view);
        }
    }

    private static void checkSelf(@Nullable Message request, Principal principal, Permissions permissions) {
        if (request instanceof AuthUserGetRequest get) {
            permissions.requireSelfOrRoot(principal, get.getName());
        } else if (request instanceof AuthRoleGetRequest get) {
            permissions.requireRoleOrRoot(principal, get.getRole());
        } else {
            permissions.requireRoot(principal);
        }
    }

    /**
     * Checks the keys of a request that is answered from a view. Other requests that name keys are checked by
     * {@link Authorization}, or when they are applied.
     */
    private static void checkKeys(@Nullable Message request, RequestAuthorizer authorizer, ReadView view) {
        switch (request) {
            case RangeRequest range -> authorizer.range(range);
            case TxnRequest txn -> authorizer.txn(txn);
            case LeaseTimeToLiveRequest lease -> {
                if (lease.getKeys()) {
                    authorizer.requireLeaseKeysReadable(lease.getID());
                }
            }
            case LeaseLeasesRequest _ ->
                view.leases(table -> {
                    table.all().forEach(lease -> authorizer.requireLeaseKeysReadable(lease.id()));
                    return authorizer;
                });
            case PullRequest pull -> requirePrefix(authorizer, pull.getPrefix());
            case SharedRowsRequest _ ->
                authorizer.requireRead(ByteString.copyFrom(new byte[1]), ByteString.copyFrom(new byte[1]));
            case ResolveRequest resolve -> authorizer.requireRead(resolve.getKey(), ByteString.EMPTY);
            case ConflictsRequest conflicts -> authorizer.requireRead(conflicts.getKey(), conflicts.getRangeEnd());
            case NextConflictsRequest next -> authorizer.requireRead(next.getKey(), next.getRangeEnd());
            case null, default -> throw new KvException.Rejected(KvError.PERMISSION_DENIED);
        }
    }

    static void requirePrefix(RequestAuthorizer authorizer, ByteString prefix) {
        authorizer.requireRead(prefix, SharedPrefixLookup.rangeEnd(prefix));
    }

    /** Returns the caller's permissions for keys. Auth must be enabled in the view. */
    RequestAuthorizer keys(RpcCall call, ReadView view) {
        Permissions permissions = view.permissions();
        return RequestAuthorizer.of(permissions, principal(call, permissions), leaseKeys(view));
    }

    static LeaseKeyLookup leaseKeys(ReadView view) {
        return (lease, from) -> view.leases(table -> table.nextKey(lease, from));
    }

    /** Identifies the caller by its token or, without a token, by its certificate. */
    Principal principal(RpcCall call, Permissions permissions) {
        String token = call.credentials().token();
        if (token == null) {
            String name = certificateName(call.credentials());
            return name == null ? Principal.ANONYMOUS : new Principal(name, permissions.revision());
        }
        AtomicReference<@Nullable Login> kept = call.keptLogin();
        Principal principal = kept == null ? verify(token, permissions) : verifyOnce(token, kept, permissions);
        call.setVerifiedUser(principal.user());
        return principal;
    }

    private Principal verifyOnce(String token, AtomicReference<@Nullable Login> kept, Permissions permissions) {
        Login login = kept.get();
        if (login == null) {
            Principal principal = verify(token, permissions);
            kept.set(new Login(principal.user(), permissions));
            return principal;
        }
        if (!login.isValid(permissions)) {
            throw new KvException.Rejected(KvError.INVALID_AUTH_TOKEN);
        }
        return new Principal(login.user(), permissions.revision());
    }

    private Principal verify(String token, Permissions permissions) {
        Principal principal = authentication.tokens().principal(token, permissions);
        if (principal == null) {
            throw new KvException.Rejected(KvError.INVALID_AUTH_TOKEN);
        }
        if (Long.compareUnsigned(principal.authRevision(), permissions.revision()) < 0) {
            throw new KvException.Rejected(KvError.AUTH_OLD_REVISION);
        }
        return principal;
    }

    /** Whether the call has neither a token nor a certificate that identifies a user. */
    boolean isAnonymous(RpcCall call) {
        return call.credentials().token() == null && certificateName(call.credentials()) == null;
    }

    private @Nullable String certificateName(Credentials credentials) {
        return authentication.certificateNames() ? credentials.commonName() : null;
    }
}
