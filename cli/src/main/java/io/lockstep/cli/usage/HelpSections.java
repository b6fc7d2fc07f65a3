package io.lockstep.cli.usage;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lays out a command's help: first its own options, then its examples, and last the connection options. */
public final class HelpSections implements IHelpSectionRenderer {
    private static final String CONNECTION = "connection";

    private final boolean isOfConnection;

    private HelpSections(boolean isOfConnection) {
        this.isOfConnection = isOfConnection;
    }

    public static void into(CommandLine line) {
        List<String> keys = new ArrayList<>(line.getHelpSectionKeys());
        keys.add(CONNECTION);
        line.setHelpSectionKeys(keys);
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, new HelpSections(false));
        line.getHelpSectionMap().put(CONNECTION, new HelpSections(true));
    }

    /** Removes the connection options from the command's help, and returns their text, which may be empty. */
    public static String takeConnection(CommandLine line) {
        line.getHelpSectionMap().remove(CONNECTION);
        return new HelpSections(true).render(line.getHelp());
    }

    /** The visible options, in the order of the help. */
    public static List<OptionSpec> options(CommandSpec command) {
        List<OptionSpec> all = new ArrayList<>(own(command));
        all.addAll(of(command, CONNECTION));
        return all;
    }

    private static List<OptionSpec> own(CommandSpec command) {
        List<OptionSpec> own = visible(command);
        List<OptionSpec> output = of(command, "output");
        own.removeAll(of(command, CONNECTION));
        own.removeAll(output);
        own.addAll(Math.max(0, own.size() - 1), output); // insert them before --help
        return own;
    }

    private static List<OptionSpec> of(CommandSpec command, String mixin) {
        CommandSpec part = command.mixins().get(mixin);
        return part == null ? List.of() : visible(part);
    }

    private static List<OptionSpec> visible(CommandSpec command) {
        List<OptionSpec> options = new ArrayList<>(command.options());
        options.removeIf(OptionSpec::hidden);
        return options;
    }

    @Override
    public String render(Help help) {
        if (!isOfConnection) {
            return help.optionListExcludingGroups(own(help.commandSpec()));
        }
        List<OptionSpec> options = of(help.commandSpec(), CONNECTION);
        return options.isEmpty() ? "" : "\nConnection:\n" + help.optionListExcludingGroups(options);
    }
}
