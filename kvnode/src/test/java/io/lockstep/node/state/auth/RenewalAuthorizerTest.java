package io.lockstep.node.state.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.auth.User;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.forward.RenewRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class RenewalAuthorizerTest {
    private static final KeepAlive OF_ANN =
            KeepAlive.newBuilder().setLease(7).setUser("ann").build();
    private static final User ANN = User.newBuilder()
            .setName(ByteString.copyFromUtf8("ann"))
            .setPassword(ByteString.copyFromUtf8("hash"))
            .addRoles("root")
            .build();

    private final RenewRequest request = at(3, ANN).request(List.of(OF_ANN));

    private static RenewalAuthorizer at(long revision, User... users) {
        Permissions permissions = Permissions.NONE.withSettings(true, revision);
        for (User user : users) {
            permissions = permissions.withUser(user);
        }
        return new RenewalAuthorizer(permissions, (lease, from) -> ByteString.copyFromUtf8("key"));
    }

    @Test
    void keepAlive_afterAChangeThatLeavesItsPermission_isAllowed() {
        assertThat(at(4, ANN.toBuilder().addRoles("another").build()).denied(request))
                .isEmpty();
    }

    @Test
    void keepAlive_afterTheUserLostAccess_isDenied() {
        assertThat(at(4).denied(request)).containsExactly(OF_ANN);
        assertThat(at(4, ANN.toBuilder().clearRoles().build()).denied(request)).containsExactly(OF_ANN);
        assertThat(at(4, ANN.toBuilder().clearPassword().build()).denied(request))
                .containsExactly(OF_ANN);
    }

    @Test
    void keepAlive_ofAMemberThatMissedAuthEnable_isDenied() {
        KeepAlive anonymous = OF_ANN.toBuilder().clearUser().build();
        assertThat(at(3, ANN)
                        .denied(RenewRequest.newBuilder()
                                .addKeepAlives(anonymous)
                                .build()))
                .containsExactly(anonymous);
    }
}
