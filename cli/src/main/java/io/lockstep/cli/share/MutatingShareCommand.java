package io.lockstep.cli.share;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;

/** A command that changes shared prefixes or their conflicts. Each of them is safe to repeat. */
abstract class MutatingShareCommand extends ClientCommand {
    MutatingShareCommand(Console console) {
        super(console);
    }

    abstract void change(KvClient client, OutputBuffer out);

    @Override
    public boolean supportsFormat(Format format) {
        return format == Format.simple || format == Format.json;
    }

    @Override
    public final int run(KvClient client, OutputBuffer out) {
        if (!supportsFormat(output.format)) {
            throw CommandFailed.usage("-w is " + output.format + "; this command prints simple or json");
        }
        try {
            change(client, out);
            return CommandFailed.DONE;
        } catch (UnknownOutcome unknown) {
            throw new CommandFailed(unknown.reason() + "; it is safe to repeat this command");
        }
    }
}
