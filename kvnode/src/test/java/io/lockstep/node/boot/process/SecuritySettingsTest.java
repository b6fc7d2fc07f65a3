package io.lockstep.node.boot.process;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Security settings without effect, given to a member that is started as {@code etcd} and already has data. */
@Tag("full")
final class SecuritySettingsTest {
    @TempDir
    Path folder;

    private NodeProcess process(Map<String, String> variables, List<String> flags) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("KV_ENTRY_POINT", "etcd");
        environment.put("ETCD_DATA_DIR", folder.resolve("data").toString());
        NodeProcess process = new NodeProcess(environment);
        CommandLine line = new CommandLine(process);
        line.parseArgs(process.prepare(line, flags));
        return process;
    }

    /** @param settings flags, variables and lines of the file, separated by semicolons */
    private void configure(String settings) throws IOException {
        Files.createFile(Files.createDirectories(folder.resolve("data/state")).resolve("CURRENT"));
        Map<String, String> variables = new HashMap<>();
        List<String> flags = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        Path file = folder.resolve("etcd.yaml");
        for (String setting : settings.replace("@", file.toString()).split("; ", -1)) {
            if (setting.startsWith("--")) {
                flags.add(setting);
            } else if (setting.contains(": ")) {
                lines.add(setting);
            } else {
                variables.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);
            }
        }
        if (!lines.isEmpty()) {
            flags.add("--config-file=" + Files.write(file, lines));
        }
        process(variables, flags).config();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETCD_CONF_FILE=hunter2                                | use ETCD_CONFIG_FILE instead
            ETCD_CONFIG=hunter2                                   | use ETCD_CONFIG_FILE instead
            ETCD_CONFIGFILE=hunter2                               | use ETCD_CONFIG_FILE instead
            ETCD_CLIENT_CERT_AUTH_FILE=hunter2                    | in the variable without _FILE
            ETCD_CLIENT_CERT_AUHT=true                            | use ETCD_CLIENT_CERT_AUTH instead
            ETCD_TRUSTED_CA=hunter2                               | use ETCD_TRUSTED_CA_FILE instead
            ETCD_CLIENT_TRUSTED_CA_FILE=hunter2                   | use ETCD_TRUSTED_CA_FILE instead
            ETCD_TRUSTED_CA_CERT_FILE=hunter2                     | use ETCD_TRUSTED_CA_FILE instead
            ETCD_CLIENT_AUTH=true                                 | use ETCD_CLIENT_CERT_AUTH instead
            ETCD_PEER_ALLOWED_CN=hunter2                          | use ETCD_PEER_CERT_ALLOWED_CN instead
            ca-cert-file: hunter2                                 | correct its name
            ETCD_ROOT_PASSWD=hunter2                              | ETCD_ROOT_PASSWD has no effect
            ETCD_ENABLE_GRPC_GATEWY=false                         | use ETCD_ENABLE_GRPC_GATEWAY instead
            LOCKSTEP_ARCHIVE_KEYFILE=hunter2                      | use LOCKSTEP_ARCHIVE_KEY_FILE instead
            tls-min-verison: TLS1.3                               | use the setting tls-min-version instead
            client_cert_auth: true                                | client_cert_auth (line 1 of
            client-transport-security: {trusted-ca: hunter2}      | correct its name
            client-transport-securty: {cert-file: hunter2}        | correct its name
            client-transport-security: {ca-file: hunter2}         | use the setting trusted-ca-file instead
            peer-transport-security: {peer-client-cert-auth: on}  | use the setting peer-client-cert-auth instead
            name: a; ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:1     | move it into the file
            tls-min-version: TLS1.3; --tls-min-version=TLS1.2     | move it into the file
            """)
    void setting_whoseProtectionWouldBeMissing_stopsTheStart(String settings, String message) {
        assertThatThrownBy(() -> configure(settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .hasMessageNotContainingAny("hunter2", "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ETCD_SERVICE_HOST=10.0.0.1; ETCD_PORT_2379_TCP=tcp://10.0.0.1:2379; ETCD_AUTO_TLS_PORT=tcp://10.0.0.1:1
            ETCD_CERT=a; ETCD_KEY=a; ETCD_CACERT=a; ETCD_PASSWORD=a; ETCD_CONFIG_DIR=a; LOCKSTEP_CERT=a
            ETCD_CA_CERT_FILE=a; ETCD_CACERT_FILE=a; ETCD_CA_KEY_FILE=a; ETCD_PEER_CA_CERT_FILE=a
            ETCD_CERTFILE=a; ETCD_KEYFILE=a; ETCD_CAFILE=a; ETCD_CLIENT_CERT=a; ETCD_CLIENT_KEY=a; ETCD_PEER_CERT=a
            ETCD_SSL_CERT_FILE=a; ETCD_TLS_KEY_FILE=a; ETCD_BACKUP_CONFIG_FILE=a; ETCD_TLS_VERSION=a
            ETCD_HEARTBEAT_INTERVALL=200; ETCD_DISCOVERY=a; ETCD_NAME_FILE=a; hearbeat-interval: 200
            ETCD_CLIENT_CERT_AUHT=false; peer-transport-security: {peer-client-cert-auth: false}
            ETCD_TLS_MIN_VERISON=TLS1.3; --tls-min-version=TLS1.3
            ETCD_CONF_FILE=@; name: a
            listen-client-urls: http://127.0.0.1:1; --listen-client-urls=http://127.0.0.1:1; --tls-min-version=TLS1.3
            """)
    void setting_thatAsksForNoMissingProtection_doesNotStopTheStart(String settings) {
        assertThatNoException().isThrownBy(() -> configure(settings));
    }

    @Test
    void rootPasswordOfBitnami_stopsTheStartUnlessTheDataHasAuthentication() throws Exception {
        List<String> flags = List.of(
                "--bcrypt-cost=4",
                "--listen-client-urls=http://127.0.0.1:" + TestPortAllocator.take(),
                "--listen-peer-urls=http://127.0.0.1:" + TestPortAllocator.take());
        Map<String, String> password = Map.of("ETCD_ROOT_PASSWORD", "hunter2");
        start(Map.of(), flags).close();

        assertThatThrownBy(() -> start(password, flags).close())
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("ETCD_ROOT_PASSWORD", "kv auth enable")
                .hasMessageNotContaining("hunter2");

        try (Node node = start(Map.of(), flags)) {
            enableAuthentication(node);
            node.crash(); // Only the log knows of the change.
        }
        start(password, flags).close();
    }

    private Node start(Map<String, String> variables, List<String> flags) throws Node.NotStarted {
        NodeProcess process = process(variables, flags);
        return process.start(process.config(), (what, cause) -> {});
    }

    private static void enableAuthentication(Node node) {
        await().atMost(1, TimeUnit.MINUTES).until(node::isLeader);
        var auth = AuthGrpc.newBlockingStub(node.channel());
        auth.userAdd(
                AuthUserAddRequest.newBuilder().setName("root").setPassword("a").build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }
}
