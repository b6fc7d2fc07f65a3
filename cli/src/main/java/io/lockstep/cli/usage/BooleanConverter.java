package io.lockstep.cli.usage;

import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the value of a boolean option. It accepts exactly the values that etcdctl accepts. */
public final class BooleanConverter implements ITypeConverter<Boolean> {
    private static final Set<String> ON = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> OFF = Set.of("0", "f", "F", "false", "FALSE", "False");

    public static CommandLine into(CommandLine line) {
        BooleanConverter any = new BooleanConverter();
        return line.registerConverter(Boolean.class, any).registerConverter(boolean.class, any);
    }

    @Override
    public Boolean convert(String word) {
        if (!ON.contains(word) && !OFF.contains(word)) {
            throw new TypeConversionException("is neither \"true\" nor \"false\"");
        }
        return ON.contains(word);
    }
}
