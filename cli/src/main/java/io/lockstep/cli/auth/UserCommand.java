package io.lockstep.cli.auth;

import io.lockstep.api.ResponseHeader;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.PasswordReader;
import io.lockstep.cli.output.AuthPrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.Auth;
import io.lockstep.client.KvClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code kv user}. */
final class UserCommand {
    private UserCommand() {}

    /** The option that chooses how a new password is read. */
    static final class Asking {
        @Option(
                names = "--interactive",
                arity = "0..1",
                fallbackValue = "true",
                defaultValue = "true",
                paramLabel = "true|false",
                description =
                        "true (default): prompt for the password at the terminal. false: read it from standard input.")
        boolean interactive = true;
    }

    @Command(
            name = "add",
            description = "Adds a user.",
            footer = {
                "",
                "If no password is given, kv prompts for it or reads it from standard input.",
                "",
                "Examples:",
                "  kv user add ann",
                "  kv user add ann:secret",
                "  kv user add ann --no-password          a user who logs in only with a client certificate"
            })
    static final class Add extends ClientCommand {
        @Parameters(index = "0", paramLabel = "NAME[:PASSWORD]")
        String user = "";

        @Option(names = "--new-user-password", paramLabel = "PASSWORD", description = "The new user's password.")
        @Nullable
        String password;

        @Option(
                names = "--no-password",
                description = "Create a user without a password, who can log in only with a client certificate.")
        boolean noPassword;

        @Mixin
        Asking asking = new Asking();

        Add(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            String text = RawArgumentBytes.text(user);
            int colon = noPassword || password != null ? -1 : text.indexOf(':');
            String name = colon < 0 ? text : text.substring(0, colon);
            if (name.isEmpty()) {
                throw CommandFailed.usage("the user's name is empty");
            }
            Auth auth = client.auth();
            var response = InterruptibleWait.await(
                    noPassword
                            ? auth.userAddWithoutPassword(name)
                            : auth.userAdd(name, colon < 0 ? fresh(name) : text.substring(colon + 1)));
            new AuthPrinter(output.format).done(out, response.getHeader(), "User " + name + " created");
            return CommandFailed.DONE;
        }

        private String fresh(String name) {
            return password != null
                    ? RawArgumentBytes.text(password)
                    : PasswordReader.readNew(console(), name, asking.interactive);
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a user.",
            footer = {"", "Examples:", "  kv user delete ann"})
    static final class Delete extends ClientCommand {
        @Parameters(index = "0", paramLabel = "NAME")
        String user = "";

        Delete(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(client.auth().userDelete(RawArgumentBytes.text(user)));
            new AuthPrinter(output.format)
                    .done(out, response.getHeader(), "User " + RawArgumentBytes.text(user) + " deleted");
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "get",
            description = "Shows the roles of a user.",
            footer = {"", "Examples:", "  kv user get ann", "  kv user get ann --detail"})
    static final class Get extends ClientCommand {
        @Parameters(index = "0", paramLabel = "NAME")
        String user = "";

        @Option(names = "--detail", description = "Also show the permissions of each role.")
        boolean detail;

        Get(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(client.auth().userGet(RawArgumentBytes.text(user)));
            AuthPrinter printer = new AuthPrinter(output.format);
            if (!detail) {
                printer.user(out, RawArgumentBytes.text(user), response);
                return CommandFailed.DONE;
            }
            out.line("User: " + RawArgumentBytes.text(user));
            for (String role : response.getRolesList()) {
                out.line("");
                printer.role(out, role, InterruptibleWait.await(client.auth().roleGet(role)));
            }
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "list",
            description = "Lists all users.",
            footer = {"", "Examples:", "  kv user list"})
    static final class All extends ClientCommand {
        All(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(client.auth().userList());
            new AuthPrinter(output.format).names(out, response.getHeader(), "user", response.getUsersList());
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "passwd",
            description = "Changes a user's password, and invalidates the user's tokens.",
            footer = {
                "",
                "kv prompts for the new password, or reads it from standard input.",
                "",
                "Examples:",
                "  kv user passwd ann",
                "  kv user passwd ann --interactive=false < file"
            })
    static final class Passwd extends ClientCommand {
        @Parameters(index = "0", paramLabel = "NAME")
        String user = "";

        @Mixin
        Asking asking = new Asking();

        Passwd(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            String name = RawArgumentBytes.text(user);
            String password = PasswordReader.readNew(console(), name, asking.interactive);
            var response = InterruptibleWait.await(client.auth().userChangePassword(name, password));
            new AuthPrinter(output.format).done(out, response.getHeader(), "Password updated");
            return CommandFailed.DONE;
        }
    }

    /** A command that grants or revokes one role of a user. */
    abstract static class GrantOrRevoke extends ClientCommand {
        @Parameters(index = "0", paramLabel = "NAME")
        String user = "";

        @Parameters(index = "1", paramLabel = "ROLE")
        String role = "";

        GrantOrRevoke(Console console) {
            super(console);
        }

        final void done(OutputBuffer out, ResponseHeader header, String what) {
            new AuthPrinter(output.format)
                    .done(
                            out,
                            header,
                            "Role " + RawArgumentBytes.text(role) + " is " + what + " user "
                                    + RawArgumentBytes.text(user));
        }
    }

    @Command(
            name = "grant-role",
            description = "Grants a role to a user.",
            footer = {"", "Examples:", "  kv user grant-role ann readers"})
    static final class GrantRole extends GrantOrRevoke {
        GrantRole(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(
                    client.auth().userGrantRole(RawArgumentBytes.text(user), RawArgumentBytes.text(role)));
            done(out, response.getHeader(), "granted to");
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "revoke-role",
            description = "Revokes a role from a user.",
            footer = {"", "Examples:", "  kv user revoke-role ann readers"})
    static final class RevokeRole extends GrantOrRevoke {
        RevokeRole(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(
                    client.auth().userRevokeRole(RawArgumentBytes.text(user), RawArgumentBytes.text(role)));
            done(out, response.getHeader(), "revoked from");
            return CommandFailed.DONE;
        }
    }
}
