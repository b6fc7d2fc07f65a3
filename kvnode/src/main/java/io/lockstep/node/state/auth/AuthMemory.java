package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.proto.log.CommandOrBuilder;
import io.lockstep.proto.site.SiteUsers;

/** Estimates the heap that users and roles take once all of them are in use, with what is derived from them. */
public final class AuthMemory {
    /** Includes a password hash, so that changing a password never needs more. */
    private static final int USER_BYTES = 640;

    private static final int ROLE_BYTES = 512;
    private static final int MEMBERSHIP_BYTES = 64;
    private static final int PERMISSION_BYTES = 384;

    /** A name is also held as a string of up to twice its size, and a key as the end of two intervals. */
    private static final long COPIES = 3;

    private AuthMemory() {}

    public static long bytesOf(SiteUsers all) {
        return all.getUsersList().stream().mapToLong(AuthMemory::ofUser).sum()
                + all.getRolesList().stream().mapToLong(AuthMemory::ofRole).sum();
    }

    /** Returns how much a command adds; 0 if it removes something, or only repeats or replaces what exists. */
    public static long growth(CommandOrBuilder command, Permissions now) {
        if (command.hasUserAdd() && now.user(command.getUserAdd().getName()) == null) {
            return USER_BYTES + COPIES * command.getUserAdd().getNameBytes().size();
        }
        if (command.hasRoleAdd() && now.role(command.getRoleAdd().getName()) == null) {
            return ROLE_BYTES + COPIES * command.getRoleAdd().getNameBytes().size();
        }
        if (command.hasUserGrantRole() && !hasRole(command.getUserGrantRole(), now)) {
            return ofMembership(command.getUserGrantRole().getRoleBytes());
        }
        if (command.hasRoleGrantPermission() && !hasRange(command.getRoleGrantPermission(), now)) {
            return ofPermission(command.getRoleGrantPermission().getPerm());
        }
        return 0;
    }

    private static boolean hasRole(AuthUserGrantRoleRequest grant, Permissions now) {
        User user = now.user(grant.getUser());
        return user != null && user.getRolesList().contains(grant.getRole());
    }

    private static boolean hasRange(AuthRoleGrantPermissionRequest grant, Permissions now) {
        Role role = now.role(grant.getName());
        Permission given = grant.getPerm();
        return role != null
                && role.getKeyPermissionList().stream()
                        .anyMatch(known -> RoleCommands.sameRange(known, given.getKey(), given.getRangeEnd()));
    }

    static long ofUser(User user) {
        return USER_BYTES
                + COPIES * user.getName().size()
                + user.getRolesList().asByteStringList().stream()
                        .mapToLong(AuthMemory::ofMembership)
                        .sum();
    }

    static long ofRole(Role role) {
        return ROLE_BYTES
                + COPIES * role.getName().size()
                + role.getKeyPermissionList().stream()
                        .mapToLong(AuthMemory::ofPermission)
                        .sum();
    }

    private static long ofMembership(ByteString role) {
        return MEMBERSHIP_BYTES + COPIES * role.size();
    }

    private static long ofPermission(Permission permission) {
        return PERMISSION_BYTES
                + COPIES * permission.getKey().size()
                + permission.getRangeEnd().size();
    }
}
