package io.lockstep.cli.keys;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.CommandErrorHandler;
import io.lockstep.cli.command.Console;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code get KEY} and {@code put KEY VALUE} without picocli. They have no options to parse, and reading their
 * annotations would make them a fifth slower. Picocli parses every other form of these commands.
 */
public final class GetPutFastPath {
    private GetPutFastPath() {}

    /** Returns the command, or empty if the arguments are not exactly one of the two forms. */
    public static Optional<ClientCommand> of(String name, List<String> words, Console console) {
        for (String word : words) {
            if (word.startsWith("-")) {
                return Optional.empty();
            }
        }
        if (name.equals("get") && words.size() == 1) {
            return Optional.of(get(words, console));
        }
        if (name.equals("put") && words.size() == 2) {
            return Optional.of(put(words, console));
        }
        return Optional.empty();
    }

    private static GetCommand get(List<String> words, Console console) {
        GetCommand get = new GetCommand(console);
        get.key = words.get(0);
        return get;
    }

    private static PutCommand put(List<String> words, Console console) {
        PutCommand put = new PutCommand(console);
        put.key = words.get(0);
        put.value = words.get(1);
        return put;
    }

    /** @return the exit code */
    public static int run(ClientCommand command, Console console) {
        try {
            return command.call();
        } catch (IOException | RuntimeException error) {
            return new CommandErrorHandler(console).report(error);
        }
    }
}
