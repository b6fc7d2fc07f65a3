package application;

import io.lockstep.client.KvClient;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.List;

/** An application with a node of its own, whose data is in the folder that the argument names. */
public final class Greeting {
    private Greeting() {}

    public static void main(String... arguments) {
        Path directory = Path.of(arguments[0]);
        NodeConfig config = NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("http://127.0.0.1:0")
                .build();
        try (KvNode node = KvNode.start(config);
                KvClient client =
                        KvClient.builder().channels(List.of(node.channel())).build()) {
            client.keys().put("greeting", "hello");
            System.out.println(client.keys().get("greeting").orElseThrow());
        }
    }
}
