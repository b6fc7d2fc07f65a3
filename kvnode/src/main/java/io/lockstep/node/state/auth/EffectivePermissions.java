package io.lockstep.node.state.auth;

import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.Role;
import java.util.List;

/**
 * The combined permissions of one role, or of all of a user's roles.
 *
 * @param root whether the user has the root role, which permits everything
 */
record EffectivePermissions(boolean root, KeyIntervals read, KeyIntervals write) {
    static EffectivePermissions of(Role role) {
        KeyIntervals.Builder read = new KeyIntervals.Builder();
        KeyIntervals.Builder write = new KeyIntervals.Builder();
        for (Permission permission : role.getKeyPermissionList()) {
            switch (permission.getPermType()) {
                case READ -> read.add(permission.getKey(), permission.getRangeEnd());
                case WRITE -> write.add(permission.getKey(), permission.getRangeEnd());
                case READWRITE -> {
                    read.add(permission.getKey(), permission.getRangeEnd());
                    write.add(permission.getKey(), permission.getRangeEnd());
                }
                // As in etcd, a permission of an unknown type is stored but grants nothing.
                case UNRECOGNIZED -> {}
            }
        }
        return new EffectivePermissions(false, read.build(), write.build());
    }

    static EffectivePermissions union(boolean root, List<EffectivePermissions> roles) {
        return new EffectivePermissions(
                root,
                KeyIntervals.union(roles.stream().map(EffectivePermissions::read)),
                KeyIntervals.union(roles.stream().map(EffectivePermissions::write)));
    }
}
