package client;

import io.lockstep.client.KvClient;
import java.time.Duration;

/** Writes its second argument to the node that its first argument names, and prints what it reads back. */
public final class Hello {
    private Hello() {}

    public static void main(String... arguments) {
        try (KvClient client = KvClient.builder()
                .endpoints(arguments[0])
                .timeout(Duration.ofMinutes(1))
                .build()) {
            client.keys().put("greeting", arguments[1]);
            System.out.println(client.keys().get("greeting").orElseThrow());
        }
    }
}
