package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases, locks and elections over the JSON gateway are answered as by a real etcd, codes and texts included. */
@Tag("full")
class GatewayRecipesTest {
    private static final List<String> STEPS = List.of(
            "lease/grant {\"TTL\":600,\"ID\":\"77\"}",
            "lease/grant {\"TTL\":\"600\",\"ID\":77}",
            "lease/grant {\"TTL\":600,\"ID\":\"-5\"}",
            "lease/grant {\"TTL\":9000000001}",
            "kv/put {\"key\":\"YQ==\",\"value\":\"MQ==\",\"lease\":\"77\"}",
            "kv/range {\"key\":\"YQ==\"}",
            "lease/timetolive {\"ID\":77,\"keys\":true}",
            "kv/lease/timetolive {\"ID\":4711}",
            "lease/keepalive {\"ID\":77}",
            "lease/keepalive {\"ID\":77}{\"ID\":\"-5\"}{\"ID\":4711}",
            "lease/leases {}",
            "lease/revoke {\"ID\":\"-5\"}",
            "kv/lease/revoke {\"ID\":\"-5\"}",
            "election/leader {\"name\":\"Zm9v\"}",
            "election/proclaim {\"value\":\"Zm9v\"}",
            "election/resign {}",
            "election/resign {\"leader\":{}}",
            "election/campaign {\"name\":\"Zm9v\",\"lease\":\"4711\"}",
            "election/campaign {\"name\":\"Zm9v\",\"lease\":\"77\",\"value\":\"MQ==\"}",
            "election/leader {\"name\":\"Zm9v\"}",
            "election/proclaim {\"leader\":{\"name\":\"YQ==\",\"key\":\"YQ==\",\"rev\":\"7\",\"lease\":\"9\"}}",
            "election/resign {\"leader\":{\"name\":\"YQ==\",\"key\":\"YQ==\",\"rev\":\"7\",\"lease\":\"9\"}}",
            "lock/lock {\"name\":\"Zm9v\",\"lease\":\"4711\"}",
            "lock/lock {\"name\":\"bG9jaw==\",\"lease\":\"77\"}",
            "lock/unlock {\"key\":\"bG9jay80ZA==\"}",
            "lock/unlock {\"key\":\"bG9jay80ZA==\"}",
            "lock/unlock {}",
            "lease/revoke {\"ID\":\"77\"}",
            "kv/range {\"key\":\"AA==\",\"range_end\":\"AA==\"}");

    /** A second call under one lease keeps the place, at a new revision: see docs/internals/etcd-corner-cases.md. */
    private static final List<String> STEPS_ASKED_AGAIN = List.of(
            "lease/grant {\"TTL\":600,\"ID\":\"78\"}",
            "election/campaign {\"name\":\"Zm9v\",\"lease\":\"78\",\"value\":\"MQ==\"}",
            "election/campaign {\"name\":\"Zm9v\",\"lease\":\"78\",\"value\":\"Mg==\"}",
            "election/leader {\"name\":\"Zm9v\"}",
            "lock/lock {\"name\":\"bG9jaw==\",\"lease\":\"78\"}",
            "lock/lock {\"name\":\"bG9jaw==\",\"lease\":\"78\"}",
            "lock/unlock {\"key\":\"bG9jay80ZQ==\"}",
            "lease/revoke {\"ID\":\"78\"}",
            "kv/range {\"key\":\"AA==\",\"range_end\":\"AA==\"}");

    @Test
    void everyStep_isAnsweredTheSame() throws Exception {
        compare(STEPS, response -> response);
    }

    @Test
    void everyStepAskedAgain_isAnsweredTheSameButForRevisions() throws Exception {
        compare(STEPS_ASKED_AGAIN, response -> response.replaceAll("\"(\\w*revision|rev)\":\"\\d+\"", "\"$1\":N"));
    }

    private static void compare(List<String> steps, UnaryOperator<String> compared) throws Exception {
        List<String> differences = new ArrayList<>();
        try (Server oracle = EtcdServer.start(Servers.etcdOrSkip());
                Server subject = Servers.startSubject()) {
            for (String step : steps) {
                String expected = compared.apply(response(oracle, step));
                String actual = compared.apply(response(subject, step));
                if (!expected.equals(actual)) {
                    differences.add(step + "\n  " + expected + "\n  " + actual);
                }
            }
        }
        assertThat(differences).as("\n" + String.join("\n", differences)).isEmpty();
    }

    private static String response(Server server, String step) throws Exception {
        String[] parts = step.split(" ", 2);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + server.endpoint() + "/v3/" + parts[0]))
                .timeout(Duration.ofSeconds(20))
                .POST(HttpRequest.BodyPublishers.ofString(parts[1]))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        String body = response.body()
                .replaceAll("\\s", "")
                .replaceAll("\"(cluster_id|member_id|raft_term)\":\"\\d+\"", "\"$1\":N")
                .replaceAll("\"(served|staleness_millis)\":\"?\\w+\"?,?", "")
                .replaceAll("\"(TTL)\":\"59\\d\"", "\"$1\":\"600\"")
                // In errors, what etcd's releases have and Debian's build of it does not.
                .replaceAll("\"(error|http_status)\":\"([^\"\\\\]|\\\\.)*\",|\"(grpc_code|http_code)\":\\d+,", "")
                .replace(",}", "}");
        return response.statusCode() + " " + body;
    }
}
