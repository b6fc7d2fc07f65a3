package io.lockstep.dist;

import io.lockstep.cli.CommandTable;
import io.lockstep.cli.ExternalModuleCommands;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.UsageErrorMessages;
import io.lockstep.node.boot.process.NodeProcess;
import io.lockstep.node.datadir.restore.BackupCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Generates the manual pages of {@code kv} and its completion script from the commands' annotations. */
public final class ManPageGenerator {
    private ManPageGenerator() {}

    /** @param arguments the folder to write to, and the date of the build */
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        Console console = Console.ofProcess();
        CommandLine kv = CommandTable.tree(console, command -> other(command, console));
        Path pages = Files.createDirectories(folder.resolve("man/man1"));
        for (Map.Entry<String, String> page : pages(kv, console, arguments[1]).entrySet()) {
            Files.writeString(pages.resolve(page.getKey() + ".1"), page.getValue());
        }
        Path completions = Files.createDirectories(folder.resolve("completions"));
        Files.writeString(completions.resolve("kv.bash"), AutoComplete.bash("kv", kv));
    }

    /** Returns a command that belongs to another module. */
    private static CommandLine other(CommandTable.Row command, Console console) {
        return switch (command.name()) {
            case "node" -> new CommandLine(new NodeProcess());
            case "snapshot status" -> backup("status");
            case "snapshot restore" -> backup("restore");
            default ->
                command.isDelegated() && ExternalModuleCommands.isOnClassPath(command)
                        ? ExternalModuleCommands.line(command, console)
                        : new CommandLine(CommandSpec.create());
        };
    }

    private static CommandLine backup(String action) {
        return Objects.requireNonNull(
                new CommandLine(new BackupCommands()).getSubcommands().get(action));
    }

    static Map<String, String> pages(CommandLine kv, Console console, String date) {
        Map<String, String> pages = new TreeMap<>();
        ManPageBuilder all = new ManPageBuilder("kv", "Lockstep's command line", date);
        all.synopsis("kv COMMAND [OPTIONS]");
        for (CommandTable.Topic topic : CommandTable.TOPICS) {
            all.heading(topic.title().toUpperCase(Locale.ROOT));
            for (CommandTable.Row row : topic.commands()) {
                String name = row.name();
                String summary = CommandTable.summary(row, console);
                boolean hasPage = !name.equals("help");
                all.item(hasPage ? "kv-" + name + "(1)" : "kv " + name, summary);
                if (hasPage) {
                    CommandLine command =
                            Objects.requireNonNull(kv.getSubcommands().get(name));
                    pages.put("kv-" + name, page(name, command, summary, date));
                }
            }
        }
        pages.put("kv", all.footer(kv.getCommandSpec().usageMessage().footer()).toString());
        return pages;
    }

    private static String page(String name, CommandLine command, String summary, String date) {
        ManPageBuilder page = new ManPageBuilder("kv-" + name, summary, date);
        Map<String, CommandLine> members = command.getSubcommands();
        if (members.isEmpty()) {
            return page.synopsis(synopsis(command, "kv " + name))
                    .heading("DESCRIPTION")
                    .command(command, Set.of())
                    .toString();
        }
        members.forEach((member, line) -> page.synopsis(synopsis(line, "kv " + name + " " + member)));
        Set<String> common = commonOptions(members.values());
        members.forEach((member, line) ->
                page.heading((name + " " + member).toUpperCase(Locale.ROOT)).command(line, common));
        if (!common.isEmpty()) {
            CommandLine any = members.values().iterator().next();
            page.heading("COMMON OPTIONS").options(any, common::contains);
        }
        return page.toString();
    }

    private static String synopsis(CommandLine command, String name) {
        return (name + " [OPTIONS] " + UsageErrorMessages.parameters(command.getCommandSpec())).strip();
    }

    /** Returns the options that all commands of a group share. The page describes them once. */
    private static Set<String> commonOptions(Collection<CommandLine> commands) {
        Set<String> common = null;
        for (CommandLine command : commands) {
            Set<String> names = new HashSet<>();
            command.getCommandSpec().options().forEach(option -> names.add(option.longestName()));
            if (common == null) {
                common = names;
            } else {
                common.retainAll(names);
            }
        }
        return common == null || commands.size() == 1 ? Set.of() : common;
    }
}
