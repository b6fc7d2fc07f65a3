package io.lockstep.cli.lease;

import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TtlSecondsConverter;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KvClient;
import io.lockstep.client.Leadership;
import io.lockstep.client.Lease;
import io.lockstep.client.Observer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "elect",
        description = "Campaigns in an election and leads until interrupted, or observes an election.",
        footer = {
            "",
            "Examples:",
            "  kv elect primary host-1                waits to be elected, then leads as host-1",
            "  kv elect --listen primary              prints each new leader"
        })
final class ElectCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the election.")
    String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value that observers see while this process leads.")
    @Nullable
    String value;

    @Option(
            names = {"-l", "--listen"},
            description = "Don't campaign; print each new leader until interrupted.")
    boolean listen;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            defaultValue = "10",
            converter = TtlSecondsConverter.class,
            description = "If this process dies, its leadership ends after this many seconds. Default: 10.")
    long ttlSeconds;

    ElectCommand(Console console) {
        super(console);
    }

    @Override
    public boolean isLongRunning() {
        return true;
    }

    @Override
    public void check() {
        if (listen && value != null) {
            throw CommandFailed.usage("--listen only shows who leads: leave VALUE out");
        }
        if (!listen && value == null) {
            throw CommandFailed.usage("give a VALUE to campaign with, or --listen to see who leads");
        }
        output.printer().get(console().buffer(), RangeResponse.getDefaultInstance());
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        String proposal = value;
        return proposal == null ? observe(client) : campaign(client, proposal);
    }

    private int campaign(KvClient client, String proposal) {
        return LockCommand.withLease(client, ttlSeconds, () -> {}, lease -> {
            try (Leadership leadership = win(client, proposal, lease)) {
                print(InterruptibleWait.await(client.raw()
                        .range(GetOptions.DEFAULT.toRequest(leadership.key().getKey()))));
                return LockCommand.awaitLoss("leadership", leadership.lost());
            }
        });
    }

    private Leadership win(KvClient client, String proposal, Lease lease) {
        try (ProgressIndicator _ = ProgressIndicator.of(console(), "waiting to be elected")) {
            return client.keys()
                    .campaign(RawArgumentBytes.text(name), RawArgumentBytes.text(proposal), lease, LockCommand.FOREVER);
        }
    }

    private int observe(KvClient client) {
        BlockingQueue<Runnable> told = new LinkedBlockingQueue<>();
        try (Observer observer = client.keys()
                .observeLeader(
                        RawArgumentBytes.text(name),
                        leader -> told.add(() -> leader.ifPresentOrElse(
                                key -> print(client, key), () -> console().note("kv: nobody leads now"))),
                        refusal -> told.add(() -> {
                            throw refusal;
                        }))) {
            while (true) {
                told.take().run();
            }
        } catch (InterruptedException ended) {
            throw InterruptibleWait.interrupted();
        }
    }

    /**
     * Rereads the leader's key, because the output formats need a response header. If the key has changed meanwhile,
     * this prints nothing, since another notification follows.
     */
    private void print(KvClient client, KeyValue leader) {
        RangeResponse now =
                InterruptibleWait.await(client.raw().range(GetOptions.DEFAULT.toRequest(leader.keyBytes())));
        if (now.getKvsCount() > 0 && now.getKvs(0).getModRevision() == leader.modRevision()) {
            print(now.toBuilder().clearCount().build());
        }
    }

    private void print(RangeResponse response) {
        OutputBuffer line = console().buffer();
        output.printer().get(line, response);
        if (listen) {
            print(line);
        } else {
            print(line, "the leadership was given up");
        }
    }
}
