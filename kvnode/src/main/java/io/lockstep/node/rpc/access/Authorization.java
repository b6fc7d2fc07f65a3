package io.lockstep.node.rpc.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.auth.PermissionMonitor;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.state.apply.CommandAuthorizer;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.lockstep.proto.log.Command;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Enforces permissions on the client port (invariant I10). Each method has an {@link AccessRule}, and
 * {@link CallerPermissionCheck} checks a caller against it. There are three checks, because the facts become known at different
 * times:
 *
 * <ul>
 *   <li>when a call starts ({@link #admit}): whether the caller is a user, or root;
 *   <li>when a read has its view ({@link #checkRead}): whether the caller may read the keys;
 *   <li>before a command goes into the log ({@link #authorizeCommand}): whether the caller may send it. The apply thread makes the
 *       final decision, by the same rules ({@link CommandAuthorizer}).
 * </ul>
 *
 * <p>A long call is checked again before each response, and whenever users or roles change ({@link PermissionMonitor}).
 * These checks use the log-in that the call has kept, so it does not matter whether its token has expired meanwhile.
 *
 * <p>This member may lag behind: the user, the token or the permission may be newer than its state. So it rejects a
 * call only after it has caught up with everything that the cluster had acknowledged when the call came.
 *
 * <p>The {@link DetachedSiteFence} is checked at the same points, because a site may be detached while a call waits.
 */
public final class Authorization {
    static final Set<KvError> REJECTIONS = Set.of(
            KvError.USER_EMPTY, KvError.INVALID_AUTH_TOKEN, KvError.AUTH_OLD_REVISION, KvError.PERMISSION_DENIED);

    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

    private final ReadViewProvider views;
    private final PermissionMonitor monitor;
    private final PermissionRecheckGate gate;
    private final CallerPermissionCheck permissionCheck;
    private final DetachedSiteFence detachFence;

    public Authorization(NodeServices services) {
        this.views = services.views();
        this.monitor = services.permissionMonitor();
        this.gate = new PermissionRecheckGate(services.readGate(), services.admission());
        this.permissionCheck = new CallerPermissionCheck(services.authentication());
        this.detachFence = new DetachedSiteFence(services);
    }

    /** Returns a copy of the method's definition whose handler first checks the access rule. */
    public RpcDefinition guard(RpcDefinition rpc) {
        return rpc instanceof UnaryRpc<?, ?> unary ? guardUnary(unary) : guardStream((StreamRpc<?, ?>) rpc);
    }

    private <Q extends Message, R> RpcDefinition guardUnary(UnaryRpc<Q, R> rpc) {
        return new UnaryRpc<>(
                rpc.method(),
                rpc.access(),
                rpc.json(),
                (request, call) -> admit(rpc, request, call),
                rpc.mayAnswerInPieces());
    }

    private <Q extends Message, R extends Message> RpcDefinition guardStream(StreamRpc<Q, R> rpc) {
        return new StreamRpc<>(rpc.method(), rpc.access(), rpc.json(), rpc.maxOpenRequests(), call -> {
            detachFence.check(call.opened());
            call.opened().setRequest(rpc.access(), null);

            if (!rpc.takesOneRequest() || rpc.access() == AccessRule.OPEN) {
                return new AuthorizedListener<>(rpc, rpc.handler().open(call), call, this);
            }
            call.opened().keepLogin();
            var listener = new AuthorizedListener<>(rpc, rpc.handler().open(call), call, this);
            listener.whenEnded(monitor.add(call::checkPermission));
            return listener;
        });
    }

    private <Q extends Message, R> CompletableFuture<R> admit(UnaryRpc<Q, R> rpc, Q request, RpcCall call) {
        detachFence.check(call);
        AccessRule rule = rpc.access().forRequest(request);
        call.setRequest(rule, request);

        return rule.needsOnlyCaller() ? admitCaller(call, () -> rpc.handle(request, call)) : rpc.handle(request, call);
    }

    /** Serves an operator's request that is not a method of the API. The caller must be root. */
    public <R> CompletableFuture<R> admitOperator(RpcCall call, Supplier<CompletableFuture<R>> work) {
        call.setRequest(AccessRule.ROOT, null);
        return admitCaller(call, work);
    }

    <R> CompletableFuture<R> admitCaller(RpcCall call, Supplier<CompletableFuture<R>> work) {
        return check(call, view -> permissionCheck.check(call, view)).thenCompose(admitted -> work.get());
    }

    /** Runs the check, and once more after catching up if it rejects the call. */
    private CompletableFuture<Void> check(RpcCall call, Consumer<ReadView> check) {
        try {
            return retryAfterCatchUp(call, () -> {
                inView(check);
                return CompletableFuture.completedFuture(null);
            });
        } catch (KvException.Rejected rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    /**
     * Checks the call by its rule and by the permissions of the view that it is answered from.
     *
     * @throws KvException.Rejected USER_EMPTY, INVALID_AUTH_TOKEN, AUTH_OLD_REVISION or PERMISSION_DENIED
     */
    public void checkRead(RpcCall call, ReadView view) {
        detachFence.check(call);
        permissionCheck.check(call, view);
    }

    /** Like {@link #checkRead}, with this member's newest permissions. */
    public void checkNow(RpcCall call) {
        detachFence.check(call);
        inView(view -> permissionCheck.check(call, view));
    }

    /** Fails the work of an admitted call as soon as that call no longer passes {@link #checkNow}. */
    public void failWhenDenied(RpcCall call, CompletableFuture<?> work) {
        Runnable removeCheck = monitor.add(() -> {
            try {
                checkNow(call);
            } catch (KvException.Rejected denied) {
                work.completeExceptionally(denied);
            }
        });
        work.whenComplete((done, failure) -> removeCheck.run());
    }

    /**
     * Checks that the caller may watch these keys. An empty key stands for the lowest key. Fails with the same errors as
     * {@link #checkRead}.
     */
    public CompletableFuture<Void> watch(RpcCall call, WatchCreateRequest create) {
        ByteString key = create.getKey().isEmpty() ? FIRST_KEY : create.getKey();
        return check(call, view -> permissionCheck.keys(call, view).requireRead(key, create.getRangeEnd()));
    }

    /**
     * Checks that the caller may read these keys, against this member's newest permissions.
     *
     * @throws KvException.Rejected the same errors as {@link #checkRead}
     */
    public void read(RpcCall call, ByteString key, ByteString rangeEnd) {
        inView(view -> read(call, view, key, rangeEnd));
    }

    /** Like {@link #read(RpcCall, ByteString, ByteString)}, with the permissions of this view. */
    public void read(RpcCall call, ReadView view, ByteString key, ByteString rangeEnd) {
        if (view.permissions().enabled()) {
            permissionCheck.keys(call, view).requireRead(key, rangeEnd);
        }
    }

    /** Whether a caller that has passed {@link #checkRead} with this view may read all keys with the prefix. */
    public boolean mayReadPrefix(RpcCall call, ReadView view, ByteString prefix) {
        try {
            if (view.permissions().enabled()) {
                CallerPermissionCheck.requirePrefix(permissionCheck.keys(call, view), prefix);
            }
            return true;
        } catch (KvException.Rejected denied) {
            return false;
        }
    }

    /** Whether a caller that has passed {@link #checkRead} with this view may do everything. */
    public boolean isRoot(RpcCall call, ReadView view) {
        Permissions permissions = view.permissions();
        return !permissions.enabled() || permissions.isRoot(permissionCheck.principal(call, permissions));
    }

    /**
     * Checks that the caller may keep the lease alive. As in etcd, that takes the same permission as revoking it. Fails
     * with the same errors as {@link #checkRead}.
     */
    public CompletableFuture<Void> renew(RpcCall call, long lease) {
        return check(call, view -> permissionCheck.keys(call, view).requireLease(lease));
    }

    /**
     * Records the calling user in the command. Fails with the same errors as {@link #checkRead} if the user may not send
     * it, so that such a command takes no space in the log and raises no alarm.
     */
    public CompletableFuture<Command.Builder> authorizeCommand(Command.Builder command, RpcCall call) {
        detachFence.check(call);
        if (call.rule() == AccessRule.OPEN) {
            return CompletableFuture.completedFuture(command);
        }
        return retryAfterCatchUp(call, () -> {
            inView(view -> {
                Principal principal = permissionCheck.principal(call, view.permissions());
                command.setUser(principal.user()).setAuthRevision(principal.authRevision());
                CommandAuthorizer.check(command, view.permissions(), CallerPermissionCheck.leaseKeys(view));
            });
            return CompletableFuture.completedFuture(command);
        });
    }

    /** Returns the caller's name, which is "" while auth is off. Returns empty if this member does not know the token. */
    public Optional<String> user(RpcCall call) {
        try (ReadView view = views.acquire()) {
            return Optional.of(
                    view.permissions().enabled()
                            ? permissionCheck
                                    .principal(call, view.permissions())
                                    .user()
                            : "");
        } catch (KvException.Rejected unknown) {
            return Optional.empty();
        }
    }

    /** Whether the failure says that the caller is unknown, or lacks a permission. */
    public static boolean isRefusal(Throwable failure) {
        return failure instanceof KvException known && REJECTIONS.contains(known.error());
    }

    /** Runs the check on the newest view, unless auth is disabled in that view. */
    private void inView(Consumer<ReadView> check) {
        try (ReadView view = views.acquire()) {
            if (view.permissions().enabled()) {
                check.accept(view);
            }
        }
    }

    private <R> CompletableFuture<R> retryAfterCatchUp(RpcCall call, Supplier<CompletableFuture<R>> attempt) {
        return retryAfterCatchUp(call, attempt, attempt);
    }

    /**
     * Runs the attempt. If it is rejected for lack of permission, waits until this member has caught up with the
     * cluster and tries once more. If the member can't catch up, the first rejection stands.
     *
     * @param again the second attempt; runs on the thread that ends the wait
     */
    public <R> CompletableFuture<R> retryAfterCatchUp(
            RpcCall call, Supplier<CompletableFuture<R>> attempt, Supplier<CompletableFuture<R>> again) {
        try {
            return attempt.get();
        } catch (KvException.Rejected rejected) {
            // An anonymous caller stays rejected, however far this member catches up.
            if (!REJECTIONS.contains(rejected.error()) || permissionCheck.isAnonymous(call)) {
                throw rejected;
            }
            CompletableFuture<?> open = gate.await(call);
            if (open == null) {
                return CompletableFuture.failedFuture(KvException.tooManyRequests());
            }
            call.propagateCancellationTo(open);
            return open.exceptionally(noLeader -> {
                        throw rejected;
                    })
                    .thenCompose(there -> again.get());
        }
    }
}
