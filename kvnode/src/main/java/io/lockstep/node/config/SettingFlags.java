package io.lockstep.node.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Settings of the table as the options of a command: a mixin for picocli. */
@Command
public final class SettingFlags {
    private final List<Setting<?>> settings;
    private final Map<Setting<?>, OptionSpec> options = new LinkedHashMap<>();

    public SettingFlags(List<Setting<?>> settings) {
        this.settings = List.copyOf(settings);
    }

    @Spec
    @SuppressWarnings("UnusedMethod") // picocli calls it
    private void addTo(CommandSpec command) {
        for (Setting<?> setting : settings) {
            OptionSpec option = option(setting);
            options.put(setting, option);
            command.addOption(option);
        }
    }

    private static OptionSpec option(Setting<?> setting) {
        String standard =
                setting.standardForPeople().map(text -> " Default: " + text).orElse("");
        OptionSpec.Builder option = OptionSpec.builder("--" + setting.name())
                .type(String.class)
                .paramLabel(setting.kind().label())
                // picocli takes percent signs for its own formats.
                .description((setting.description() + standard).replace("%", "%%"));
        if (setting.kind().isSwitch()) {
            option.arity("0..1").fallbackValue("true");
        }
        return option.build();
    }

    /** What was given; empty: nothing was. Only after the arguments were parsed. */
    public <T> Optional<T> given(Setting<T> setting) {
        OptionSpec option = options.get(setting);
        if (option == null) {
            throw new IllegalArgumentException("--" + setting.name() + " is no option of this command");
        }
        String text = option.getValue();
        return Optional.ofNullable(text).map(setting::parse);
    }

    /** What was given, or the setting's own default. */
    public <T> T value(Setting<T> setting) {
        return given(setting).orElseGet(setting::standard);
    }

    /** For options that are on or off and no settings: the same words count as for settings. */
    public static boolean truth(String word) {
        try {
            return ValueKind.truth("", word);
        } catch (ConfigException e) {
            throw new TypeConversionException("\"" + word + "\" is neither \"true\" nor \"false\"");
        }
    }
}
