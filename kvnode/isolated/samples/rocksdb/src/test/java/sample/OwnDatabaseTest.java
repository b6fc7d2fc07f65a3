package sample;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.isolated.IsolatedCluster;
import io.lockstep.isolated.Lockstep;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

class OwnDatabaseTest {
    private static final byte[] KEY = "answer".getBytes(UTF_8);

    @Test
    @Lockstep
    void leaderKilled_bothDatabasesKeepTheirData(IsolatedCluster cluster, @TempDir Path folder) throws Exception {
        RocksDB.loadLibrary();
        try (Options options = new Options().setCreateIfMissing(true);
                RocksDB own = RocksDB.open(options, folder.toString())) {
            int leader = cluster.awaitLeader();
            byte[] response = post(cluster.endpoint(leader) + "/v3/kv/put", "{\"key\":\"aw==\",\"value\":\"dg==\"}")
                    .getBytes(UTF_8);
            own.put(KEY, response);

            cluster.kill(leader);
            cluster.awaitReady(Duration.ofSeconds(30));
            own.compactRange();

            assertTrue(post(cluster.endpoint(cluster.awaitLeader()) + "/v3/kv/range", "{\"key\":\"aw==\"}")
                    .contains("dg=="));
            assertArrayEquals(response, own.get(KEY));
            assertEquals(7, RocksDB.rocksdbVersion().getMajor());
        }
    }

    private static String post(String url, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
