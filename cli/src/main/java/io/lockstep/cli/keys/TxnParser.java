package io.lockstep.cli.keys;

import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.input.ScriptLineReader;
import io.lockstep.cli.usage.BooleanConverter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.UsageErrorMessages;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Reads a transaction in etcdctl's syntax: the conditions, the requests to run if all hold, and the requests to run
 * otherwise. A blank line ends each section. Lines have one char per byte (see {@link RawArgumentBytes}).
 *
 * <pre>
 * mod("greeting") > "0"
 *
 * put greeting "hello again"
 *
 * put greeting hello
 *
 * </pre>
 *
 * Input that is empty, is cut off or continues after the end is refused. Only the last blank line may be missing,
 * since people and editors often leave it out.
 */
final class TxnParser {
    /** The largest value of {@code --max-txn-ops}. */
    private static final int MAX_LINES = 100_000;

    /** How long to wait for surplus input. A calling program may keep the pipe open while it waits for the result. */
    private static final long SILENCE_MILLIS = 500;

    private static final String FORM = "a transaction is conditions, a blank line, requests for when they hold, a blank"
            + " line, requests for when they don't, and a blank line";

    private final ScriptLineReader input;
    private final Console console;
    private final boolean prompts;
    private int lineNumber;
    private boolean hasEnded;

    /** @param prompts whether to print a prompt for each section on standard output */
    TxnParser(Console console, boolean prompts) {
        this.input = console.lines();
        this.console = console;
        this.prompts = prompts;
    }

    TxnRequest read() throws IOException {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addAllCompare(section("compares:", TxnLineParser::condition));
        txn.addAllSuccess(section("success requests (get, put, del):", this::request));
        boolean lacksLastSection = hasEnded;
        txn.addAllFailure(section("failure requests (get, put, del):", this::request));
        boolean lacksLastLine = hasEnded;
        requireNothingMore();
        if (txn.getCompareCount() + txn.getSuccessCount() + txn.getFailureCount() == 0) {
            throw refused("the input is empty; " + FORM);
        }
        if (txn.getCompareCount() + txn.getSuccessCount() == 0) {
            throw refused("without conditions, the requests after the second blank line can never run; " + FORM);
        }
        if (lacksLastSection) {
            throw refused("the input ends after line " + lineNumber + ", and may be cut off; " + FORM);
        }
        if (lacksLastLine && !txn.getFailureList().stream().allMatch(RequestOp::hasRequestRange)) {
            console.note("kv: assuming that the transaction ends with line " + lineNumber
                    + "; add a blank line to show that it is complete");
        }
        return txn.build();
    }

    private <T> List<T> section(String prompt, Function<String, T> reader) throws IOException {
        if (prompts) {
            console.printLine(prompt);
        } else if (!hasEnded) {
            console.prompt(prompt.replace(":", ", then a blank line:"));
        }
        List<T> read = new ArrayList<>();
        for (String line = line(); !line.isBlank(); line = line()) {
            if (input.isUnfinished()) {
                throw refused(place(line) + " has no line end, and may be cut off; " + FORM);
            }
            if (read.size() == MAX_LINES) {
                throw refused("line " + lineNumber + ": a section may have " + MAX_LINES + " lines at most");
            }
            try {
                read.add(reader.apply(line));
            } catch (IllegalArgumentException | CommandFailed wrong) {
                throw refused(place(line) + ": " + wrong.getMessage());
            }
        }
        return read;
    }

    /** Returns the next line, or an empty string at the end of the input. */
    private String line() throws IOException {
        return counted(hasEnded ? Optional.empty() : input.next(""));
    }

    private String counted(Optional<String> line) {
        hasEnded = line.isEmpty();
        lineNumber += hasEnded ? 0 : 1;
        return line.orElse("");
    }

    /** Rejects surplus input. Skipped in a shell, where the next command follows, and at a terminal. */
    private void requireNothingMore() throws IOException {
        while (!hasEnded && console.shared().isEmpty() && !console.isInteractive()) {
            String line = input.input().available() > 0 ? line() : counted(nextUnlessSilent());
            if (!line.isBlank()) {
                throw refused(place(line) + " follows the end of the transaction; " + FORM);
            }
        }
    }

    private Optional<String> nextUnlessSilent() throws IOException {
        FutureTask<Optional<String>> reading = new FutureTask<>(() -> input.next(""));
        Thread reader = new Thread(reading, "kv-input");
        reader.setDaemon(true);
        reader.start();
        try {
            return reading.get(SILENCE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException silent) {
            return Optional.empty();
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        } catch (InterruptedException ended) {
            throw InterruptibleWait.interrupted();
        }
    }

    private String place(String line) {
        return "line " + lineNumber + " (" + RawArgumentBytes.shortened(line.strip()) + ")";
    }

    private static CommandFailed refused(String why) {
        return CommandFailed.usage("nothing was run: " + why);
    }

    private RequestOp request(String line) {
        List<String> words = TxnLineParser.words(line);
        RequestOp.Builder request = RequestOp.newBuilder();
        switch (words.get(0)) {
            case "put" -> {
                PutCommand put = parse(new PutCommand(console), words);
                if (put.readsInput()) {
                    throw new IllegalArgumentException("a put inside a transaction needs its value on the line");
                }
                if (put.ttlSeconds != null) {
                    throw new IllegalArgumentException(
                            "a put inside a transaction can't have --ttl: use \"kv lease grant\" and --lease");
                }
                if (put.modRevision != null) {
                    throw new IllegalArgumentException("a put inside a transaction can't have --if-mod-rev: write the"
                            + " condition mod(\"KEY\") = \"" + put.modRevision + "\" in the first section");
                }
                refuseAck(put.ack);
                request.setRequestPut(put.request());
            }
            case "get" -> {
                GetCommand get = parse(new GetCommand(console), words);
                if (get.raw) {
                    throw new IllegalArgumentException(
                            "a get inside a transaction can't have --raw: use \"kv txn -w json\"");
                }
                if (get.at != null) {
                    throw new IllegalArgumentException("a get inside a transaction can't have --at: use --rev");
                }
                request.setRequestRange(get.request());
            }
            case "del" -> {
                DelCommand del = parse(new DelCommand(console), words);
                refuseAck(del.ack);
                request.setRequestDeleteRange(del.request());
            }
            default ->
                throw new IllegalArgumentException(RawArgumentBytes.quoted(words.get(0)) + " is none of get, put, del");
        }
        return request.build();
    }

    private static void refuseAck(AckOption ack) {
        if (ack.waitsForMore()) {
            throw new IllegalArgumentException(
                    "a request inside a transaction can't have --ack " + ack.kind + ": leave it out");
        }
    }

    /** Parses a request whose first word is the name of the command. */
    static <C extends ClientCommand> C parse(C command, List<String> words) {
        try {
            BooleanConverter.into(new CommandLine(command))
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setExpandAtFiles(false)
                    .parseArgs(words.subList(1, words.size()).toArray(String[]::new));
        } catch (ParameterException bad) {
            throw new IllegalArgumentException(RawArgumentBytes.text(UsageErrorMessages.of(bad)), bad);
        }
        if (command.connection.endpoints != null || command.connection.isLocal()) {
            throw new IllegalArgumentException("a request can't name a cluster; give the option on the command line");
        }
        command.check();
        return command;
    }
}
