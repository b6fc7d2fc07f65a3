package io.lockstep.cli.admin;

import io.lockstep.api.Member;
import io.lockstep.api.MemberAddResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.MemberPrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KvClient;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change the cluster's membership. */
abstract sealed class MemberCommand extends ClientCommand {
    private MemberCommand(Console console) {
        super(console);
    }

    static long id(String text) {
        try {
            return Long.parseUnsignedLong(text, 16);
        } catch (NumberFormatException e) {
            throw CommandFailed.usage(RawArgumentBytes.quoted(text)
                    + " is not the hexadecimal id of a member: \"kv member list\" shows them");
        }
    }

    private static List<String> texts(List<String> arguments) {
        return arguments.stream().map(RawArgumentBytes::text).toList();
    }

    @Override
    public boolean supportsFormat(Format format) {
        return format == Format.simple || format == Format.json;
    }

    MemberPrinter members() {
        return new MemberPrinter(output.format);
    }

    @Command(
            name = "add",
            description = "Adds a member to the cluster. Start its node afterwards.",
            footer = {
                "",
                "Prints the new node's settings as environment variables. Those with the listen URLs go to standard"
                        + " error, with a complete \"kv node\" command to run on its machine.",
                "",
                "The member is listed as unstarted until its node has joined. The node copies the data from the other"
                        + " members, and becomes a voter once it has caught up. With --learner it does not vote until"
                        + " you run \"kv member promote\".",
                "",
                "Examples:",
                "  kv member add n4 --peer-urls http://10.0.0.4:2380",
                "  kv member add far --peer-urls http://10.1.0.1:2380 --learner"
            })
    static final class Add extends MemberCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The name of the new member.")
        String name = "";

        @Option(
                names = "--peer-urls",
                required = true,
                split = ",",
                paramLabel = "URL",
                description = "The URLs at which the other members will reach this member.")
        List<String> peerUrls = List.of();

        @Option(names = "--learner", description = "Add a learner, which holds the data but does not vote.")
        boolean learner;

        Add(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            MemberAddResponse response =
                    InterruptibleWait.await(client.cluster().add(texts(peerUrls), learner));
            OutputBuffer added = console().buffer();
            members().added(added, response);
            if (output.format == Format.simple) {
                // Scripts that call the image's etcdctl look for etcd's names.
                String prefix = console().isEtcdctl() ? "ETCD_" : "LOCKSTEP_";
                MemberPrinter.joinVariables(prefix, response, RawArgumentBytes.text(name), texts(peerUrls))
                        .forEach(added::line);
            }
            tryPrint(added);
            if (output.format == Format.simple) {
                // Keep the listen variables off standard output: a script that exports them would override the URLs of
                // a settings file.
                MemberPrinter.listenVariables(response).forEach(console()::note);
                MemberPrinter.nodeCommand(response, RawArgumentBytes.text(name)).ifPresent(this::advise);
            }
            return CommandFailed.DONE;
        }

        private void advise(String command) {
            console().note("");
            console()
                    .note("Next, start the node on its machine, with an empty data directory"
                            + (command.contains("https://") ? ", and add the options for its certificates:" : ":"));
            console().note("  " + command);
        }
    }

    /** A command that acts on an existing member. */
    abstract static sealed class OnExistingMember extends MemberCommand {
        @Parameters(index = "0", paramLabel = "MEMBER", description = "The member's id, in hexadecimal.")
        String member = "";

        private OnExistingMember(Console console) {
            super(console);
        }

        @Override
        public void check() {
            id(member);
        }

        int done(OutputBuffer out, ResponseHeader header, List<Member> members, String what) {
            members().changed(out, header, members, id(member), what);
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "remove",
            description = "Removes a member from the cluster. Its node then stops.",
            footer = {"", "Examples:", "  kv member remove 8e9e05c52164694d"})
    static final class Remove extends OnExistingMember {
        Remove(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(client.cluster().remove(id(member)));
            return done(out, response.getHeader(), response.getMembersList(), "removed from");
        }
    }

    @Command(
            name = "update",
            description = "Changes the peer URLs of a member, before or after it restarts with them.",
            footer = {"", "Examples:", "  kv member update 8e9e05c52164694d --peer-urls http://10.0.0.5:2380"})
    static final class Update extends OnExistingMember {
        @Option(
                names = "--peer-urls",
                required = true,
                split = ",",
                paramLabel = "URL",
                description = "The URLs at which the other members will reach this member.")
        @Nullable
        List<String> peerUrls;

        Update(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(
                    client.cluster().update(id(member), peerUrls == null ? List.of() : texts(peerUrls)));
            return done(out, response.getHeader(), response.getMembersList(), "updated in");
        }
    }

    @Command(
            name = "promote",
            description = "Makes a learner a voter. The learner must have caught up.",
            footer = {"", "Examples:", "  kv member promote 8e9e05c52164694d"})
    static final class Promote extends OnExistingMember {
        Promote(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            var response = InterruptibleWait.await(client.cluster().promote(id(member)));
            return done(out, response.getHeader(), response.getMembersList(), "promoted in");
        }
    }
}
