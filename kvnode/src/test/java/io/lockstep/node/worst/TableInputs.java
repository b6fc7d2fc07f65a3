package io.lockstep.node.worst;

import static io.lockstep.node.worst.Commands.command;
import static io.lockstep.node.worst.Commands.numbered;
import static io.lockstep.node.worst.Sizes.REQUEST_BYTES;
import static io.lockstep.node.worst.Sizes.scaled;

import com.google.protobuf.ByteString;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.User;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.state.writer.DeduplicationLimits;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.site.SiteUsers;
import java.util.function.IntFunction;

/** Commands on the tables that a member keeps in memory, when those are full. */
final class TableInputs {
    private static final int USERS = scaled(20_000);
    private static final String HASH = "h".repeat(60);

    private TableInputs() {}

    static void writers(SmallestMember member) throws Throwable {
        int count = scaled(DeduplicationLimits.DEFAULT.writers());
        Command.Builder write = command("delete_range { key: 'a' }");
        member.prepare(count, i -> numbered(i, 1, write));
        member.accepts("after " + count + " writers", numbered(count, 1_000, write));
        JobInputs.snapshot(member);
        member.accepts("all of them", command("forget_writers: %d", count + 1));
    }

    static void alarms(SmallestMember member) throws Throwable {
        int count = scaled(1_000);
        IntFunction<Command.Builder> raise =
                id -> command("alarm { action: ACTIVATE alarm: NOSPACE memberID: %d }", id);
        member.prepare(count, raise);
        member.accepts("after " + count + " others", raise.apply(count));
    }

    static void members(SmallestMember member) throws Throwable {
        String url = "http://" + "h".repeat(1_000);
        member.accepts(
                "the longest URL", command("publish_member { member_id: 1 name: 'a' client_urls: '%s:1' }", url));
        member.accepts(
                "the longest URL",
                command("add_member { member_id: 2 learner: true max_learners: 1 peer_urls: '%s:2' }", url));
        member.accepts("the longest URL", command("update_member { member_id: 2 peer_urls: '%s:3' }", url));
        member.accepts("that member", command("promote_member { member_id: 2 }"));
        member.accepts("that member", command("advance_member { member_id: 2 incarnation: 1 votes: true }"));
        member.accepts("that member", command("remove_member { member_id: 2 }"));
    }

    /** All users have one role, which has a range for each of them. */
    static void users(SmallestMember member) throws Throwable {
        member.prepare(command("set_site { follow { source { endpoints: 'b:1' } terms { copies_users: true } } }"));
        member.prepare(copyOfUsers());
        member.accepts("replaces " + USERS + " users", copyOfUsers());
        member.prepare(command("set_site { lead { epoch: 1 } }"));
        amongUsers(
                member, "user_add { name: 'root' }", "user_grant_role { user: 'root' role: 'root' }", "auth_enable {}");
        long revision = member.read(view -> view.permissions().revision());
        IntFunction<Command.Builder> logIn =
                i -> command("auth_revision: %d log_in { user: 'u%d' token_hash: '%032d' }", revision, i % USERS, i);
        int tokens = scaled(MemoryPlan.SMALLEST.scaled(100_000));
        member.prepare(tokens, logIn);
        member.accepts("after " + tokens + " others", logIn.apply(tokens));
        int writers = 250;
        member.measure(
                "permission checks of " + writers + " users",
                () -> member.prepare(
                        writers, i -> command("auth_revision: %d user: 'u%d' put { key: 'u0' }", revision, i)));
        amongUsers(
                member,
                "user_change_password { name: 'u0' hashedPassword: 'new' }",
                "user_revoke_role { name: 'u0' role: 'all' }",
                "user_delete { name: 'u0' }",
                "role_add { name: '" + "r".repeat(REQUEST_BYTES) + "' }",
                "role_grant_permission { name: 'all' perm { key: 'a' } }",
                "role_revoke_permission { role: 'all' key: 'a' }",
                "role_delete { role: 'all' }",
                "auth_disable {}");
    }

    private static void amongUsers(SmallestMember member, String... commands) throws Throwable {
        for (String text : commands) {
            member.accepts("among " + USERS + " users", command("by_cluster: true %s", text));
        }
    }

    private static Command.Builder copyOfUsers() {
        Command.Builder copy = command("copy_users { users { roles { name: 'all' } } }");
        SiteUsers.Builder users = copy.getCopyUsersBuilder().getUsersBuilder();
        for (int i = 0; i < USERS; i++) {
            ByteString name = ByteString.copyFromUtf8("u" + i);
            users.addUsers(User.newBuilder()
                    .setName(name)
                    .setPassword(ByteString.copyFromUtf8(HASH))
                    .addRoles("all"));
            users.getRolesBuilder(0)
                    .addKeyPermission(Permission.newBuilder().setKey(name).setPermType(Permission.Type.READWRITE));
        }
        return copy;
    }
}
