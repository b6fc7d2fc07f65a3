package io.lockstep.cli.command;

import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.UnsupportedOutputFormat;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.UsageErrorMessages;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Turns any failure of a command into one line and an exit code. It is a class rather than two lambdas because a
 * lambda's interface is linked when the class archive is made, and picocli's class files are too old to be archived
 * once linked.
 */
public final class CommandErrorHandler implements IParameterExceptionHandler, IExecutionExceptionHandler {
    private final Console console;

    /** Whether the arguments have one char per byte, as they do for the commands of this module. */
    private final boolean ofBytes;

    public CommandErrorHandler(Console console) {
        this(console, true);
    }

    public CommandErrorHandler(Console console, boolean ofBytes) {
        this.console = console;
        this.ofBytes = ofBytes;
    }

    @Override
    public int handleParseException(ParameterException error, String[] words) {
        String message = ofBytes ? RawArgumentBytes.text(UsageErrorMessages.of(error)) : UsageErrorMessages.of(error);
        String command = error.getCommandLine().getCommandSpec().qualifiedName();
        boolean isSentence = message.endsWith(".") || message.endsWith("?");
        console.error(message + (isSentence ? " See" : "; see") + " \"" + command + " --help\"");
        return CommandFailed.USAGE;
    }

    @Override
    public int handleExecutionException(Exception error, CommandLine line, @Nullable ParseResult result) {
        return report(error);
    }

    /** @return the exit code */
    public int report(Exception error) {
        if (ExceptionMessages.of(error).equals(OutputBuffer.LOST) && TerminalDetector.isPiped(console)) {
            return CommandFailed.BROKEN_PIPE;
        }
        if (error instanceof CommandFailed known) {
            console.error(String.valueOf(known.getMessage()));
            return known.exitCode();
        }
        if (error instanceof CancellationException || error instanceof InterruptedException) {
            // The user interrupted the command, and needs no message.
            return CommandFailed.INTERRUPTED;
        }
        if (error instanceof UnsupportedOutputFormat wrongFormat) {
            console.error(String.valueOf(wrongFormat.getMessage()));
            return CommandFailed.USAGE;
        }
        if (error instanceof UncheckedIOException unreadable) {
            console.error(ExceptionMessages.of(unreadable));
            return CommandFailed.FAILED;
        }
        if (error instanceof IOException unreadable) {
            console.error(ExceptionMessages.of(unreadable));
            return CommandFailed.FAILED;
        }
        console.error("this should not happen, please report it: " + error);
        return CommandFailed.FAILED;
    }
}
