package io.lockstep.cli.lease;

import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.LeasePrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.LeaseIdParser;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TtlSecondsConverter;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code kv lease}. */
final class LeaseCommand {
    private LeaseCommand() {}

    static long id(String text) {
        try {
            return LeaseIdParser.parse(text);
        } catch (NumberFormatException bad) {
            throw CommandFailed.usage(RawArgumentBytes.quoted(text) + " is not a lease id: write it in hexadecimal");
        }
    }

    @Command(
            name = "grant",
            description = "Creates a lease. Keys that are attached to it are deleted when it ends.",
            footer = {"", "Examples:", "  kv lease grant 60", "  kv put host up --lease 694d71ddacfda227"})
    static final class Grant extends ClientCommand {
        @Parameters(
                index = "0",
                paramLabel = "SECONDS",
                converter = TtlSecondsConverter.class,
                description = "The lease's time to live (TTL), such as 90, 90s or 1m30s.")
        long seconds;

        Grant(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            new LeasePrinter(output.format)
                    .granted(out, InterruptibleWait.await(client.leases().grant(seconds, 0)));
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "revoke",
            description = "Revokes a lease and deletes its keys.",
            footer = {"", "Examples:", "  kv lease revoke 694d71ddacfda227"})
    static final class Revoke extends ClientCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The lease's id, in hexadecimal.")
        String lease = "";

        Revoke(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            long id = id(lease);
            new LeasePrinter(output.format)
                    .revoked(out, id, InterruptibleWait.await(client.leases().revoke(id)));
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "timetolive",
            description = "Shows the remaining time to live of a lease.",
            footer = {"", "Examples:", "  kv lease timetolive 694d71ddacfda227 --keys"})
    static final class TimeToLive extends ClientCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The lease's id, in hexadecimal.")
        String lease = "";

        @Option(names = "--keys", description = "Also list the keys that are attached to the lease.")
        boolean keys;

        TimeToLive(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            new LeasePrinter(output.format)
                    .timeToLive(out, InterruptibleWait.await(client.leases().timeToLive(id(lease), keys)), keys);
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "list",
            description = "Lists all leases, in the order in which they expire.",
            footer = {"", "Examples:", "  kv lease list"})
    static final class All extends ClientCommand {
        All(Console console) {
            super(console);
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            new LeasePrinter(output.format)
                    .list(out, InterruptibleWait.await(client.leases().list()));
            return CommandFailed.DONE;
        }
    }

    @Command(
            name = "keep-alive",
            description = "Renews a lease repeatedly, until the command is interrupted. Fails if the lease ends.",
            footer = {
                "",
                "Examples:",
                "  kv lease keep-alive 694d71ddacfda227",
                "  kv lease keep-alive 694d71ddacfda227 --once"
            })
    static final class KeepAlive extends ClientCommand {
        @Parameters(index = "0", paramLabel = "ID", description = "The lease's id, in hexadecimal.")
        String lease = "";

        @Option(names = "--once", description = "Renew the lease once and exit.")
        boolean once;

        KeepAlive(Console console) {
            super(console);
        }

        @Override
        public ProgressIndicator progress() {
            return once ? super.progress() : ProgressIndicator.paused(console());
        }

        @Override
        public int run(KvClient client, OutputBuffer out) {
            long id = id(lease);
            LeasePrinter printer = new LeasePrinter(output.format);
            long ttlSeconds = 0;
            while (true) {
                LeaseKeepAliveResponse response = renew(client, id, ttlSeconds);
                ttlSeconds = response.getTTL();
                if (ttlSeconds <= 0) {
                    LeasePrinter.ended(out, id);
                    throw new CommandFailed("the lease " + lease + " has ended with its keys, or never existed:"
                            + " \"kv lease grant SECONDS\" creates a new one");
                }
                if (once) {
                    printer.keptAlive(out, response);
                    return CommandFailed.DONE;
                }
                OutputBuffer line = console().buffer();
                printer.keptAlive(line, response);
                print(line, "the lease " + lease + " is not renewed any more");
                pause(ttlSeconds);
            }
        }

        /** @param ttlSeconds the TTL from the last renewal, a third of which has passed; 0 before the first renewal */
        private LeaseKeepAliveResponse renew(KvClient client, long id, long ttlSeconds) {
            CompletableFuture<LeaseKeepAliveResponse> response = client.leases().keepAliveOnce(id);
            if (ttlSeconds == 0) {
                return InterruptibleWait.await(response);
            }
            try {
                if (!InterruptibleWait.await(response.thenApply(inTime -> true)
                        .completeOnTimeout(false, ttlSeconds * 2000 / 3, TimeUnit.MILLISECONDS))) {
                    console()
                            .error("the lease " + lease
                                    + " was not renewed in time, and may have expired; still trying");
                }
                return InterruptibleWait.await(response);
            } catch (ClientException failed) {
                throw new CommandFailed("the lease " + lease + " is not renewed any more: " + failed.reason()
                        + "; see \"kv endpoint status\", then run the command again");
            }
        }

        /** Sleeps for a third of the TTL, as etcd's clients do between renewals. */
        private static void pause(long ttlSeconds) {
            try {
                TimeUnit.MILLISECONDS.sleep(ttlSeconds * 1000 / 3);
            } catch (InterruptedException ended) {
                throw InterruptibleWait.interrupted();
            }
        }
    }
}
