package io.lockstep.cli.keys;

import io.lockstep.api.TxnRequest;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "txn",
        description = "Runs a transaction that is read from standard input.",
        footer = {
            "",
            "The input has three sections, each ended by a blank line: the conditions, the requests to run if all"
                    + " conditions hold, and the requests to run otherwise. A condition compares a key's value, version,"
                    + " create, mod or lease using =, !=, < or >. A request is a get, put or del with its options. If the"
                    + " input is empty, is cut off or has a fourth section, nothing is run.",
            "",
            "Examples:",
            "  kv txn <<END",
            "  mod(\"greeting\") > \"0\"",
            "",
            "  put greeting \"hello again\"",
            "",
            "  put greeting hello",
            "",
            "  END",
            "  kv txn -i                              asks for the sections one by one"
        })
final class TxnCommand extends ClientCommand {
    @Option(
            names = {"-i", "--interactive"},
            description = "Prompt for each section.")
    boolean interactive;

    TxnCommand(Console console) {
        super(console);
    }

    @Override
    public boolean readsInput() {
        return true;
    }

    @Override
    public boolean printsProtobuf() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        TxnRequest request;
        try (ProgressIndicator _ = ProgressIndicator.paused(console())) {
            request = new TxnParser(console(), interactive).read();
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read the transaction from standard input", unreadable);
        }
        output.printer().txn(out, InterruptibleWait.await(client.raw().txn(request)));
        return CommandFailed.DONE;
    }
}
