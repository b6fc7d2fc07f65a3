package io.lockstep.cli.auth;

import io.lockstep.api.AuthEnableResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.AuthPrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KvClient;
import picocli.CommandLine.Command;

/** The commands of {@code kv auth}. */
final class AuthCommand {
    private AuthCommand() {}

    @Command(
            name = "enable",
            description = "Turns authentication on, so that every call needs a user.",
            footer = {
                "",
                "The user root must exist. It is granted the role root if it does not have it yet.",
                "",
                "Examples:",
                "  kv user add root:secret",
                "  kv auth enable"
            })
    static final class Enable extends ClientCommand {
        private static final String WITHOUT_ROOT_ROLE = "etcdserver: root user does not have root role";

        Enable(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            new AuthPrinter(output.format).done(out, enable(client).getHeader(), "Authentication Enabled");
            return CommandFailed.DONE;
        }

        private static AuthEnableResponse enable(KvClient client) {
            try {
                return InterruptibleWait.await(client.auth().enable());
            } catch (DefiniteFailure refused) {
                if (!String.valueOf(refused.getMessage()).contains(WITHOUT_ROOT_ROLE)) {
                    throw refused;
                }
                addRootRole(client);
                InterruptibleWait.await(client.auth().userGrantRole("root", "root"));
                return InterruptibleWait.await(client.auth().enable());
            }
        }
    }

    private static void addRootRole(KvClient client) {
        try {
            InterruptibleWait.await(client.auth().roleAdd("root"));
        } catch (DefiniteFailure refused) {
            if (!String.valueOf(refused.getMessage()).contains("role name already exists")) {
                throw refused;
            }
        }
    }

    @Command(
            name = "disable",
            description = "Turns authentication off, so that every client has full access.",
            footer = {"", "Examples:", "  kv auth disable --user root:secret"})
    static final class Disable extends ClientCommand {
        Disable(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(client.auth().disable());
            new AuthPrinter(output.format).done(out, response.getHeader(), "Authentication Disabled");
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "status",
            description = "Shows whether authentication is on.",
            footer = {"", "Examples:", "  kv auth status --user root:secret"})
    static final class Status extends ClientCommand {
        Status(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            new AuthPrinter(output.format)
                    .status(out, InterruptibleWait.await(client.auth().status()));
            return CommandFailed.DONE;
        }
    }
}
