package io.lockstep.cli.command;

import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.ResponsePrinter;
import io.lockstep.cli.usage.BooleanConverter;
import io.lockstep.cli.usage.CommandFailed;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that choose the output format. */
public final class OutputOptions {
    @Option(
            names = {"-w", "--write-out"},
            paramLabel = "FORMAT",
            description = "The output format: simple, json, fields, table (only for endpoint and member list) or"
                    + " protobuf (only for get, put, del, txn and watch). Default: ETCDCTL_WRITE_OUT, or simple.")
    public @Nullable Format given;

    /** The output format. It is valid only after {@link #choose}. */
    public Format format = Format.simple;

    @Option(names = "--hex", description = "Print keys and values as \\x68\\x69.")
    public boolean hex;

    private boolean isHexGiven;

    /**
     * Chooses the output format. The environment variable applies to all commands, so a command that lacks the
     * variable's format falls back to simple.
     */
    void choose(ClientCommand command) {
        Console console = command.console();
        if (given == Format.protobuf && !command.printsProtobuf()) {
            throw CommandFailed.usage("-w protobuf is only for get, put, del, txn and watch: leave it out here");
        }
        if (given != null) {
            format = given;
        } else if (EnvironmentVariables.has(console, "WRITE_OUT")) {
            Format preferred = EnvironmentVariables.read(console, "WRITE_OUT", new Named());
            boolean isOffered = preferred != Format.protobuf || command.printsProtobuf();
            format = isOffered && command.supportsFormat(preferred) ? preferred : Format.simple;
        }
        isHexGiven = hex;
        hex = hex
                || (EnvironmentVariables.has(console, "HEX")
                        && EnvironmentVariables.read(console, "HEX", new BooleanConverter()));
    }

    /**
     * Whether the command line has {@code --hex}. The environment variable does not count: it applies to all commands,
     * so none may refuse it.
     */
    public boolean isHexGiven() {
        return isHexGiven;
    }

    private static final class Named implements ITypeConverter<Format> {
        @Override
        public Format convert(String name) {
            for (Format format : Format.values()) {
                if (format.name().equalsIgnoreCase(name)) {
                    return format;
                }
            }
            throw new TypeConversionException("is none of simple, json, fields, table, protobuf");
        }
    }

    public ResponsePrinter printer() {
        return format.printer(hex, false);
    }
}
