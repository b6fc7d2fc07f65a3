package io.lockstep.cli.auth;

import io.lockstep.api.ResponseHeader;
import io.lockstep.api.auth.Permission;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.AuthPrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RangeOptions;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands of {@code kv role}. */
final class RoleCommand {
    private RoleCommand() {}

    /** A command that creates or deletes a role. */
    abstract static class AddOrDelete extends ClientCommand {
        @Parameters(index = "0", paramLabel = "ROLE")
        String role = "";

        AddOrDelete(Console console) {
            super(console);
        }

        final void done(OutputBuffer out, ResponseHeader header, String what) {
            new AuthPrinter(output.format).done(out, header, "Role " + RawArgumentBytes.text(role) + " " + what);
        }
    }

    @Command(
            name = "add",
            description = "Adds a role.",
            footer = {"", "Examples:", "  kv role add readers"})
    static final class Add extends AddOrDelete {
        Add(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            done(
                    out,
                    InterruptibleWait.await(client.auth().roleAdd(RawArgumentBytes.text(role)))
                            .getHeader(),
                    "created");
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a role, and revokes it from all users.",
            footer = {"", "Examples:", "  kv role delete readers"})
    static final class Delete extends AddOrDelete {
        Delete(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            done(
                    out,
                    InterruptibleWait.await(client.auth().roleDelete(RawArgumentBytes.text(role)))
                            .getHeader(),
                    "deleted");
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "get",
            description = "Shows the permissions of a role.",
            footer = {"", "Examples:", "  kv role get readers"})
    static final class Get extends ClientCommand {
        @Parameters(index = "0", paramLabel = "ROLE")
        String role = "";

        Get(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            new AuthPrinter(output.format)
                    .role(
                            out,
                            RawArgumentBytes.text(role),
                            InterruptibleWait.await(client.auth().roleGet(RawArgumentBytes.text(role))));
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "list",
            description = "Lists all roles.",
            footer = {"", "Examples:", "  kv role list"})
    static final class All extends ClientCommand {
        All(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(client.auth().roleList());
            new AuthPrinter(output.format).names(out, response.getHeader(), "role", response.getRolesList());
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "grant-permission",
            description = "Allows a role to read or write a key or a range of keys.",
            footer = {
                "",
                "Examples:",
                "  kv role grant-permission readers read config",
                "  kv role grant-permission writers readwrite jobs/ --prefix",
                "  kv role grant-permission writers write a c"
            })
    static final class GrantPermission extends ClientCommand {
        @Parameters(index = "0", paramLabel = "ROLE")
        String role = "";

        @Parameters(index = "1", paramLabel = "read|write|readwrite")
        String type = "";

        @Parameters(index = "2", paramLabel = "KEY")
        String key = "";

        @Parameters(index = "3", arity = "0..1", paramLabel = "END")
        @Nullable
        String end;

        @Mixin
        RangeOptions range = new RangeOptions();

        GrantPermission(Console console) {
            super(console);
        }

        @Override
        public void check() {
            range.check(end);
            type();
        }

        private Permission.Type type() {
            return switch (RawArgumentBytes.text(type).toLowerCase(java.util.Locale.ROOT)) {
                case "read" -> Permission.Type.READ;
                case "write" -> Permission.Type.WRITE;
                case "readwrite" -> Permission.Type.READWRITE;
                default ->
                    throw CommandFailed.usage(RawArgumentBytes.quoted(type) + " is none of read, write and readwrite");
            };
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            KeyRange keys = range.of(key, end);
            var response = InterruptibleWait.await(
                    client.auth().roleGrantPermission(RawArgumentBytes.text(role), type(), keys));
            new AuthPrinter(output.format)
                    .done(out, response.getHeader(), "Role " + RawArgumentBytes.text(role) + " updated");
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "revoke-permission",
            description = "Revokes a permission from a role. Name the key or range exactly as it was granted.",
            footer = {
                "",
                "Examples:",
                "  kv role revoke-permission readers config",
                "  kv role revoke-permission writers jobs/ --prefix"
            })
    static final class RevokePermission extends ClientCommand {
        @Parameters(index = "0", paramLabel = "ROLE")
        String role = "";

        @Parameters(index = "1", paramLabel = "KEY")
        String key = "";

        @Parameters(index = "2", arity = "0..1", paramLabel = "END")
        @Nullable
        String end;

        @Mixin
        RangeOptions range = new RangeOptions();

        RevokePermission(Console console) {
            super(console);
        }

        @Override
        public void check() {
            range.check(end);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            KeyRange keys = range.of(key, end);
            var response =
                    InterruptibleWait.await(client.auth().roleRevokePermission(RawArgumentBytes.text(role), keys));
            String what = keys.end().isEmpty() ? "key " : "range ";
            new AuthPrinter(output.format)
                    .done(
                            out,
                            response.getHeader(),
                            "Permission of " + what + AuthPrinter.keys(keys.key(), keys.end())
                                    + " is revoked from role " + RawArgumentBytes.text(role));
            return CommandFailed.DONE;
        }
    }
}
