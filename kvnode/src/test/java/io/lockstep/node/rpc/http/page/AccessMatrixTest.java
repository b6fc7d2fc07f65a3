package io.lockstep.node.rpc.http.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.embedded.CheapHashes;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.port.ClientServicesFactory;
import io.lockstep.node.serve.propose.AccessChangeLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Who may call what. Each caller tries each method and page of a real node on each transport. Those who get through must be
 * the ones that security.md names, and the security log must account for all others.
 */
@Tag("full")
@Tag("core")
final class AccessMatrixTest {
    private static final List<String> CALLERS =
            List.of("nobody", "other", "reader", "auditor", "writer", "owner", "root");
    private static final Map<String, String> WHO = Map.of(
            "anybody", "nobody other reader auditor writer owner root",
            "any user", "other reader auditor writer owner root",
            "a reader of the keys", "reader auditor owner root",
            "a reader of all keys", "auditor root",
            "a writer of the keys", "writer owner root",
            "a reader and writer of the keys", "owner root",
            "that user, or one with that role", "owner root",
            "only root", "root");

    /** The requests by the manual's names; any other is empty. KEY belongs to the owner, and has lease 7. */
    private static final Map<String, String> REQUESTS =
            """
            Auth Authenticate = {'name':'owner','password':'secret'}
            Auth UserGet = {'name':'owner'}
            Auth RoleGet = {'role':'owner'}
            KV Range = {'key':KEY}
            KV RangeStream = {'key':KEY}
            KV Put = {'key':KEY}
            KV Put (previous value) = {'key':KEY,'prev_kv':true}
            KV DeleteRange = {'key':KEY}
            KV DeleteRange (previous value) = {'key':KEY,'prev_kv':true}
            KV Txn (reads) = {'success':[{'request_range':{'key':KEY}}]}
            KV Txn (writes) = {'failure':[{'request_put':{'key':KEY}}]}
            Watch Watch = {'create_request':{'key':KEY}}
            Lease LeaseGrant = {'TTL':900}
            Lease LeaseRevoke = {'ID':7}
            Lease LeaseKeepAlive = {'ID':7}
            Lease LeaseTimeToLive = {'ID':7}
            Lease LeaseTimeToLive (with keys) = {'ID':7,'keys':true}
            Lock Lock = {'name':NAME,'lease':7}
            Lock Unlock = {'key':KEY}
            Election Campaign = {'name':NAME,'lease':7}
            Election Leader = {'name':NAME}
            Election Observe = {'name':NAME}
            Election Proclaim = {'leader':{'key':KEY,'rev':1}}
            Election Resign = {'leader':{'key':KEY,'rev':1}}
            Maintenance Alarm (change) = {'action':'DEACTIVATE','alarm':'NOSPACE'}
            Writes Add = {'key':KEY,'delta':1}
            Writes Batch = {'id':REQUEST_ID,'writes':[{'put':{'key':KEY}}]}
            Shares Pull = {'prefix':KEY,'site':'b','origin':1}
            Shares Conflicts = {'key':KEY}
            Shares NextConflicts = {'key':KEY}
            Shares Resolve = {'key':KEY,'replaces':[{'origin':1,'number':1}]}
            """.lines().map(line -> line.split(" = ", -1)).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));

    @AutoClose
    private final FakeNode fake = new FakeNode();

    @AutoClose
    private final LogLines log = new LogLines(AccessChangeLog.LOGGER);

    @AutoClose
    private final EmbeddedCluster cluster =
            EmbeddedCluster.builder(1).auth(CheapHashes.SETTINGS).start();

    @AutoClose
    private final AnyTransportClient client = new AnyTransportClient(cluster.endpoint(0));

    private final Map<String, String> tokens = new HashMap<>();
    private final SoftAssertions softly = new SoftAssertions();
    private String ticket = "";
    private int requests;
    private int denials;

    private interface Attempt {
        String answer(String token, String json) throws Exception;
    }

    private record Row(String call, String variant, String who) {}

    @Test
    void everyCall_admitsThoseThatTheManualNames_andLogsTheOthers() throws Exception {
        Map<String, Map<String, Attempt>> calls = calls();
        List<Row> manual = manual();
        assertThat(manual).map(Row::call).as("the table of security.md").hasSameElementsAs(calls.keySet());
        addTeams();

        for (Row row : manual) {
            for (Map.Entry<String, Attempt> route : calls.get(row.call()).entrySet()) {
                check(row, route.getKey(), route.getValue());
            }
        }
        asRoot("auth/user/grant", "{'user':'other','role':'root'}");
        cluster.stop(0);

        softly.assertAll();
        assertThat(log.events("denied call")).isEqualTo(denials);
        assertThat(log.all())
                .noneMatch(line ->
                        line.contains("secret") || line.contains("this machine") || line.contains(tokens.get("root")))
                .contains(
                        "change made by an unknown user from 127.0.0.1: role grant permission owner READWRITE a/ --prefix",
                        "change made by user root from 127.0.0.1: auth disable",
                        "change made by user root from 127.0.0.1: user grant role other root",
                        "change requested by user root from 127.0.0.1: log level info");
    }

    private void check(Row row, String route, Attempt attempt) throws Exception {
        List<String> admitted = new ArrayList<>();
        Map<String, String> responses = new LinkedHashMap<>();
        for (String caller : CALLERS) {
            String response =
                    attempt.answer(tokens.get(caller), json(REQUESTS.getOrDefault(row.call() + row.variant(), "{}")));
            responses.put(caller, response);
            assertThat(response).doesNotContain(KvError.INVALID_AUTH_TOKEN.text());
            if (response.contains((caller.equals("nobody") ? KvError.USER_EMPTY : KvError.PERMISSION_DENIED).text())) {
                denials++;
            } else {
                admitted.add(caller);
            }
        }
        softly.assertThat(String.join(" ", admitted))
                .as("%s over %s: %s", row, route, responses)
                .isEqualTo(WHO.get(row.who()));
        if (row.call().equals("Auth AuthDisable")) {
            enableAuth();
        } else if (row.who().contains("writer")) {
            putKey();
        }
    }

    /** Returns the routes of each method and page, from the tables that a node serves from. */
    private Map<String, Map<String, Attempt>> calls() {
        Map<String, Map<String, Attempt>> calls = new HashMap<>();
        RpcMethodTable table =
                ClientServicesFactory.table(fake.services(), TestLimits.DEFAULTS, Runnable::run, fake.health());
        table.rpcs().stream().map(rpc -> RpcMethodTable.generated(rpc.name())).forEach(method -> {
            String name = method.getFullMethodName();
            RpcDefinition rpc = TestCalls.rpc(table, name);
            Map<String, Attempt> routes = new TreeMap<>();
            routes.put("gRPC", (token, json) -> client.grpc(method, token, json));
            for (String path : rpc.json().paths()) {
                routes.put(path, (token, json) -> client.http("POST", "/v3/" + path, token, json));
                if (rpc instanceof StreamRpc) {
                    routes.put("WebSocket " + path, (token, json) -> client.webSocket("/v3/" + path, token, json));
                }
            }
            calls.put(name.substring(name.lastIndexOf('.') + 1).replace('/', ' '), routes);
        });
        for (String path : new HttpRouter(fake.services(), Runnable::run).paths()) {
            calls.computeIfAbsent("HTTP " + path.replaceAll("(livez|readyz)/.*", "$1"), page -> new TreeMap<>())
                    .put(
                            path,
                            (token, json) -> path.equals(LogLevelEndpoint.PATH)
                                    ? client.http("PUT", path, token, json("{'Level':'info'}"))
                                    : client.http("GET", path, token, ""));
        }
        return calls;
    }

    private static List<Row> manual() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "operate", "security.md"));
        List<Row> rows = new ArrayList<>();
        String who = "";
        for (String line : page.substring(page.indexOf("| anybody |"))
                .lines()
                .takeWhile(each -> !each.isEmpty())
                .toList()) {
            String[] cells = line.split(" *\\| *", -1);
            who = cells[1].isEmpty() ? who : cells[1];
            Matcher call = Pattern.compile("`(.+?)`( \\(.+?\\)|)").matcher(cells[3]);
            while (call.find()) {
                rows.add(new Row(cells[2] + " " + call.group(1), call.group(2), who));
            }
        }
        return rows;
    }

    private void addTeams() throws Exception {
        for (String name : CALLERS.subList(1, CALLERS.size())) {
            asRoot("auth/user/add", "{'name':'" + name + "','password':'secret'}");
            asRoot("auth/role/add", "{'name':'" + name + "'}");
            asRoot("auth/user/grant", "{'user':'" + name + "','role':'" + name + "'}");
        }
        grant("other", "READWRITE", "b/", "b0");
        grant("reader", "READ", "a/", "a0");
        grant("auditor", "READ", "\0", "\0");
        grant("writer", "WRITE", "a/", "a0");
        grant("owner", "READWRITE", "a/", "a0");
        ticket = asRoot("writes/ticket", "{}").get("ticket").getAsString();
        putKey();
        enableAuth();
    }

    private void grant(String role, String type, String key, String end) throws Exception {
        asRoot(
                "auth/role/grant",
                "{'name':'%s','perm':{'permType':'%s','key':%s,'range_end':%s}}"
                        .formatted(role, type, base64(key), base64(end)));
    }

    private void putKey() throws Exception {
        asRoot("lease/grant", "{'ID':7,'TTL':900}");
        assertThat(asRoot("kv/put", "{'key':KEY,'lease':7}").has("header")).isTrue();
    }

    private void enableAuth() throws Exception {
        tokens.clear();
        asRoot("auth/enable", "{}");
        for (String name : CALLERS.subList(1, CALLERS.size())) {
            tokens.put(
                    name,
                    asRoot("auth/authenticate", "{'name':'" + name + "','password':'secret'}")
                            .get("token")
                            .getAsString());
        }
    }

    private JsonObject asRoot(String path, String request) throws Exception {
        return JsonParser.parseString(client.http("POST", "/v3/" + path, tokens.get("root"), json(request)))
                .getAsJsonObject();
    }

    /** The key is also the holder of the lock and the leader of the election, so that no call waits. */
    private String json(String request) {
        return request.replace("KEY", base64("a/x/7"))
                .replace("NAME", base64("a/x"))
                .replace(
                        "REQUEST_ID",
                        "{'ticket':'" + ticket + "','writer':'writer-number-" + requests++ + "','sequence':1}")
                .replace('\'', '"');
    }

    private static String base64(String text) {
        return "'" + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + "'";
    }
}
