package io.lockstep.cli.command;

import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.Printer;
import io.lockstep.cli.usage.BooleanConverter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** How to print answers. */
public final class OutputOptions {
    @Option(
            names = {"-w", "--write-out"},
            paramLabel = "FORMAT",
            description = "simple, json, fields or table (table: endpoint and member list only). Default:"
                    + " ETCDCTL_WRITE_OUT, or simple.")
    public @Nullable Format given;

    /** Valid after {@link #choose}. */
    public Format format = Format.simple;

    @Option(names = "--hex", description = "Print keys and values as \\x68\\x69.")
    public boolean hex;

    /** A variable is meant for all commands, so one that lacks its format prints the simple one. */
    void choose(ClientCommand command) {
        Console console = command.console();
        if (given != null) {
            format = given;
        } else if (Variables.has(console, "WRITE_OUT")) {
            Format preferred = Variables.read(console, "WRITE_OUT", new Named());
            format = command.prints(preferred) ? preferred : Format.simple;
        }
        hex = hex || (Variables.has(console, "HEX") && Variables.read(console, "HEX", new BooleanConverter()));
    }

    private static final class Named implements ITypeConverter<Format> {
        @Override
        public Format convert(String name) {
            for (Format format : Format.values()) {
                if (format.name().equalsIgnoreCase(name)) {
                    return format;
                }
            }
            throw new TypeConversionException("is none of simple, json, fields, table");
        }
    }

    public Printer printer() {
        return format.printer(hex, false);
    }
}
