package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.forward.RenewRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks keep-alives a second time at the leader, because a follower whose disk hangs may have missed changes of access. */
public record RenewalAuthorizer(Permissions permissions, LeaseKeyLookup leaseKeys) {
    /** Returns the request for keep-alives that these permissions have allowed. */
    public RenewRequest request(List<KeepAlive> keepAlives) {
        RenewRequest.Builder request = RenewRequest.newBuilder().addAllKeepAlives(keepAlives);
        if (permissions.enabled()) {
            request.setAuthRevision(permissions.revision());
            keepAlives.forEach(each -> request.putPasswordHashes(each.getUser(), passwordHash(each.getUser())));
        }
        return request.build();
    }

    /** Returns the keep-alives that these permissions forbid, if they are newer than the request's. */
    public Set<KeepAlive> denied(RenewRequest request) {
        if (!permissions.enabled() || Long.compareUnsigned(request.getAuthRevision(), permissions.revision()) >= 0) {
            return Set.of();
        }
        return request.getKeepAlivesList().stream()
                .filter(each -> !allows(each, request))
                .collect(Collectors.toSet());
    }

    private boolean allows(KeepAlive keepAlive, RenewRequest request) {
        String user = keepAlive.getUser();
        try {
            RequestAuthorizer.of(permissions, new Principal(user, permissions.revision()), leaseKeys)
                    .requireLease(keepAlive.getLease());
            return passwordHash(user).equals(request.getPasswordHashesMap().get(user));
        } catch (KvException.Rejected denied) {
            return false;
        }
    }

    private ByteString passwordHash(String name) {
        var user = permissions.user(name);
        return user == null ? ByteString.EMPTY : user.getPassword();
    }
}
