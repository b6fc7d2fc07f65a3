package io.lockstep.cli;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "completion",
        description = "Prints a completion script for bash or zsh.",
        footer = {
            "",
            "Examples:",
            "  source <(kv completion bash)           in ~/.bashrc",
            "  source <(kv completion zsh)            in ~/.zshrc"
        })
final class CompletionCommand implements Callable<Integer> {
    enum Shell {
        bash,
        zsh
    }

    @Parameters(index = "0", paramLabel = "SHELL", description = "bash or zsh.")
    Shell shell = Shell.bash;

    private final Console console;

    CompletionCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        // One script serves both shells: in zsh it turns on the emulation of bash's completion.
        console.out().print(AutoComplete.bash("kv", CommandTable.tree(console)));
        console.out().flush();
        return CommandFailed.DONE;
    }
}
