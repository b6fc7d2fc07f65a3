package client;

import io.lockstep.client.KvClient;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Writes its second argument to the node that its first argument names, and prints what it reads back. */
@SpringBootApplication
public class Hello {
    public static void main(String... arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                Hello.class,
                "--lockstep.endpoints=" + arguments[0],
                "--lockstep.timeout=1m",
                "--spring.main.banner-mode=off",
                "--logging.level.root=warn")) {
            KvClient client = context.getBean(KvClient.class);
            client.keys().put("greeting", arguments[1]);
            System.out.println(client.keys().get("greeting").orElseThrow());
        }
    }
}
