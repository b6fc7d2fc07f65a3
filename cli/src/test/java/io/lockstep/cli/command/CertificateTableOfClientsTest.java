package io.lockstep.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.ClientTls;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.fixtures.CertificateRow;
import io.lockstep.fixtures.CertificateTable;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two ways in which {@code kv} and the console connect judge a server's certificate as etcdctl does. */
@Tag("full")
class CertificateTableOfClientsTest {
    private static CertificateTable table;
    private static ClientTls tls;

    @BeforeAll
    static void writeFiles(@TempDir Path folder) throws Exception {
        table = new CertificateTable();
        tls = new ClientTls(Optional.of(table.writeTrusted(folder.resolve("ca"))), Optional.empty(), Optional.empty());
    }

    @Test
    void javaClient_admitsWhatEtcdctlAdmits() throws Exception {
        assertVerdicts(address -> {
            KvClient client =
                    KvClient.builder().endpoints("https://" + address).tls(tls).build();
            client.keys().async().read("a");
            return client;
        });
    }

    @Test
    void readerOfPages_admitsWhatEtcdctlAdmits() throws Exception {
        MemberPageReader reader = new MemberPageReader(Optional.of(tls));
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try {
            assertVerdicts(address -> {
                Future<?> reading = thread.submit(() -> reader.read(Endpoint.parse("https://" + address), "/", 200));
                return reading::get;
            });
        } finally {
            thread.shutdownNow();
        }
    }

    private static void assertVerdicts(CertificateRow.Client client) throws Exception {
        for (CertificateRow row : table.rows()) {
            assertThat(row.isAdmittedBy(client))
                    .as(row.name())
                    .isEqualTo(row.ofLockstep().admitsServer());
        }
    }
}
