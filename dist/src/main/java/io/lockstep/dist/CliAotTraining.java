package io.lockstep.dist;

import io.lockstep.cli.Kv;
import java.io.IOException;

/**
 * The training run for the command line's class archive (CDS or AOT cache). It runs the most common commands once
 * against a node, so that the JVM can archive the classes that they load.
 */
public final class CliAotTraining {
    private CliAotTraining() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        GetPutAotTraining.train(console -> {
            Kv.run(new String[] {"get", "greeting", "-w", "json"}, console);
            Kv.run(new String[] {"get", "greeting", "--prefix"}, console);
            Kv.run(new String[] {"put", "greeting", "hello", "--prev-kv"}, console);
            Kv.run(new String[] {"put", "greeting"}, console);
            Kv.run(new String[] {"get", "--nonsense"}, console);
            Kv.run(new String[] {"help"}, console);
            Kv.run(new String[] {"help", "get"}, console);
            Kv.run(new String[] {"version"}, console);
        });
    }
}
