package io.lockstep.dist;

import io.lockstep.cli.usage.HelpSections;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Builds one manual page in roff. */
final class ManPageBuilder {
    private static final Pattern OPTION = Pattern.compile("(?<![^ ])(?:\\\\-){1,2}[a-zA-Z](?:[a-z]|\\\\-)*");

    private static final Help.ColorScheme PLAIN = Help.defaultColorScheme(Help.Ansi.OFF);

    private final StringBuilder roff = new StringBuilder();

    ManPageBuilder(String name, String summary, String date) {
        roff.append(".TH ").append(name.toUpperCase(Locale.ROOT)).append(" 1 ");
        roff.append(date).append(" Lockstep \"Lockstep Manual\"\n.nh\n.ad l\n");
        heading("NAME").line(escaped(name) + " \\- " + escaped(summary)).heading("SYNOPSIS");
    }

    ManPageBuilder synopsis(String words) {
        return line(".B " + escaped(words)).line(".br");
    }

    ManPageBuilder heading(String words) {
        return line(".SH " + escaped(words));
    }

    ManPageBuilder paragraph(String text) {
        return line(".PP").line(escaped(text));
    }

    ManPageBuilder item(String name, String text) {
        return line(".TP")
                .line(OPTION.matcher(escaped(name)).replaceAll("\\\\fB$0\\\\fR"))
                .line(escaped(text));
    }

    /** @param besides the names of options to leave out, because the page describes them elsewhere */
    ManPageBuilder command(CommandLine command, Set<String> besides) {
        CommandSpec spec = command.getCommandSpec();
        paragraph(String.join(" ", spec.usageMessage().description()));
        Help help = new Help(spec, PLAIN);
        for (PositionalParamSpec parameter : spec.positionalParameters()) {
            item(help.createDefaultParameterRenderer().render(parameter, help.parameterLabelRenderer(), PLAIN));
        }
        return options(command, name -> !besides.contains(name))
                .footer(spec.usageMessage().footer());
    }

    ManPageBuilder options(CommandLine command, Predicate<String> wanted) {
        Help help = new Help(command.getCommandSpec(), PLAIN);
        for (OptionSpec option : HelpSections.options(command.getCommandSpec())) {
            if (wanted.test(option.longestName())) {
                item(help.createDefaultOptionRenderer().render(option, help.parameterLabelRenderer(), PLAIN));
            }
        }
        return this;
    }

    /** @param rows picocli's help rows, with the columns: required mark, short name, comma, long name, description */
    private void item(Text[][] rows) {
        List<String> text = new ArrayList<>();
        for (Text[] row : rows) {
            text.add(row[4].toString());
        }
        item((rows[0][1].toString() + rows[0][2] + " " + rows[0][3]).strip(), String.join(" ", text));
    }

    /** Adds a command's footer. Indented lines are examples, and are not reflowed. */
    ManPageBuilder footer(String... lines) {
        boolean exact = false;
        for (String line : lines) {
            boolean example = line.startsWith("  ");
            if (example != exact) {
                line(example ? ".PP\n.nf" : ".fi");
                exact = example;
            }
            if (!line.isEmpty()) {
                line((example ? "" : ".PP\n") + escaped(line));
            }
        }
        return exact ? line(".fi") : this;
    }

    private ManPageBuilder line(String text) {
        roff.append(text).append('\n');
        return this;
    }

    /** Escapes hyphens, which man would make typographic, and a leading dot, which would start a roff request. */
    private static String escaped(String text) {
        String plain =
                text.strip().isEmpty() ? "\\ " : text.replace("\\", "\\e").replace("-", "\\-");
        return plain.startsWith(".") || plain.startsWith("'") ? "\\&" + plain : plain;
    }

    @Override
    public String toString() {
        return roff.toString();
    }
}
