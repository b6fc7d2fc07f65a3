package io.lockstep.cli.keys;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TtlSecondsConverter;
import io.lockstep.client.AsyncKeyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Sum;
import java.math.BigInteger;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "add",
        description = "Adds to the number in a key, exactly once, and prints the sum.",
        footer = {
            "",
            "The number is stored as decimal text, and a missing key counts as 0. If the sum would be out of bounds, nothing changes and the exit code is 1.",
            "",
            "Examples:",
            "  kv add visits                          adds 1",
            "  kv add stock/apples -3 --min 0         takes 3, unless fewer are left",
            "  kv add calls/anna --max 100 --ttl 1m   allows 100 calls a minute"
        })
final class CounterAddCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "KEY")
    String key = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NUMBER",
            description = "A whole number; negative to subtract. Default: 1; standard input is not read.")
    String number = "1";

    @Option(names = "--min", paramLabel = "N", description = "Add nothing if the sum would be below N.")
    long min = Long.MIN_VALUE;

    @Option(names = "--max", paramLabel = "N", description = "Add nothing if the sum would be above N.")
    long max = Long.MAX_VALUE;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TtlSecondsConverter.class,
            description = "If this creates the key, delete it after this time. Later additions don't extend the time.")
    @Nullable
    Long ttlSeconds;

    CounterAddCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        if (key.isEmpty() || !RawArgumentBytes.of(key).isValidUtf8()) {
            throw CommandFailed.usage(
                    "the key " + RawArgumentBytes.quoted(key) + " is empty or not UTF-8: give a name, such as visits");
        }
        delta();
        if (min > max) {
            throw CommandFailed.usage("--min " + min + " is above --max " + max + ": swap them");
        }
        if (ttlSeconds != null && ttlSeconds <= 0) {
            throw CommandFailed.usage("--ttl " + ttlSeconds + " must be above 0: leave it out for a key that stays");
        }
        if (!supportsFormat(output.format)) {
            throw CommandFailed.usage("-w " + output.format + " is not for \"add\": use simple or json");
        }
    }

    /** Parses the number after the options, so that the value of an unknown option is not mistaken for it. */
    private long delta() {
        try {
            return Long.parseLong(number);
        } catch (NumberFormatException other) {
            throw CommandFailed.usage(
                    "NUMBER " + RawArgumentBytes.quoted(number) + " is not a whole number of 64 bits: write 5 or -5");
        }
    }

    @Override
    public boolean supportsFormat(Format format) {
        return format == Format.simple || format == Format.json;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        AsyncKeyspace keys = client.keys().async();
        Sum sum = InterruptibleWait.await(
                ttlSeconds == null
                        ? keys.add(RawArgumentBytes.text(key), delta(), min, max)
                        : keys.add(RawArgumentBytes.text(key), delta(), min, max, Duration.ofSeconds(ttlSeconds)));
        if (output.format == Format.json) {
            out.line("{\"added\":" + sum.added() + ",\"value\":" + sum.value() + "}");
        } else if (sum.added()) {
            out.line(Long.toString(sum.value()));
        }
        if (!sum.added()) {
            BigInteger wanted = BigInteger.valueOf(sum.value()).add(BigInteger.valueOf(delta()));
            String bound = wanted.compareTo(BigInteger.valueOf(min)) < 0 ? "below " + min : "above " + max;
            throw new CommandFailed("nothing was added: " + RawArgumentBytes.quoted(key) + " is " + sum.value()
                    + ", and " + wanted + " would be " + bound);
        }
        return CommandFailed.DONE;
    }
}
