package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.error.KvError;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which endpoint a call goes to, if the client has those of two sites: A with two members, and B with two. */
@Timeout(60)
final class StandbysTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final FakeMember a1 = new FakeMember();
    private final FakeMember a2 = new FakeMember();
    private final FakeMember b1 = new FakeMember();
    private final FakeMember b2 = new FakeMember();

    private static KvClient client(String... endpoints) {
        return KvClient.builder()
                .endpoints(endpoints)
                .timeout(Duration.ofSeconds(10))
                .build();
    }

    private void aLeads() {
        b1.follow(a1.endpoint(), a2.endpoint());
        b2.follow(a1.endpoint(), a2.endpoint());
    }

    /** A has yielded, and B does not lead yet. */
    private void bothFollow() {
        a1.follow(b1.endpoint(), b2.endpoint());
        a2.follow(b1.endpoint(), b2.endpoint());
        aLeads();
    }

    private void bLeads() {
        a1.follow(b1.endpoint(), b2.endpoint());
        a2.follow(b1.endpoint(), b2.endpoint());
        b1.lead();
        b2.lead();
    }

    private void close() {
        a1.close();
        a2.close();
        b1.close();
        b2.close();
    }

    @Test
    void write_firstEndpointIsOfAStandby_goesToTheSiteThatItNamesAndStaysThere() {
        aLeads();
        try (KvClient client = client(b1.endpoint(), b2.endpoint(), a1.endpoint(), a2.endpoint())) {
            client.keys().put("k", "v");
            client.keys().put("k", "v");

            assertThat(b1.refused).hasValue(1);
            assertThat(b2.refused).as("b1 has named the others").hasValue(0);
            assertThat(a1.applied).hasValue(2);
        } finally {
            close();
        }
    }

    @Test
    void write_afterASwitch_goesToTheOtherSiteAndStaysThere() {
        aLeads();
        try (KvClient client = client(a1.endpoint(), a2.endpoint(), b1.endpoint(), b2.endpoint())) {
            client.keys().put("k", "v");
            bLeads();

            client.keys().put("k", "v");
            client.keys().put("k", "v");

            assertThat(a1.applied).hasValue(1);
            assertThat(a1.refused).hasValue(1);
            assertThat(a2.refused).hasValue(0);
            assertThat(b1.applied).hasValue(2);
        } finally {
            close();
        }
    }

    @Test
    void write_sitesKnowEachOtherByOtherNames_findsTheOneThatLeadsAllTheSame() {
        b1.follow("a1.internal:2379");
        b2.follow("a1.internal:2379");
        try (KvClient client = client(b1.endpoint(), a1.endpoint(), b2.endpoint(), a2.endpoint())) {
            client.keys().put("k", "v");
            a1.follow("b1.internal:2379");
            a2.follow("b1.internal:2379");
            b1.lead();
            b2.lead();

            client.keys().put("k", "v");
            client.keys().put("k", "v");

            assertThat(a1.applied).hasValue(1);
            assertThat(a1.refused).hasValue(1);
            assertThat(b1.applied.get() + b2.applied.get()).isEqualTo(2);
            assertThat(b1.refused.get() + b2.refused.get())
                    .as("only before the switch")
                    .isEqualTo(1);
        } finally {
            close();
        }
    }

    @Test
    void write_duringASwitch_waitsUntilASiteLeads() {
        bothFollow();
        try (KvClient client = client(a1.endpoint(), a2.endpoint(), b1.endpoint(), b2.endpoint())) {
            CompletableFuture<?> put = client.keys().async().put(KEY, KEY, PutOptions.DEFAULT);
            await().until(() -> a2.refused.get() > 0 && b2.refused.get() > 0);
            assertThat(put).isNotDone();

            bLeads();

            put.join();
            assertThat(b1.applied.get() + b2.applied.get()).isEqualTo(1);
        } finally {
            close();
        }
    }

    @Test
    void write_noSiteLeads_failsDefinitelyWithTheServersWord() {
        bothFollow();
        RetryPolicy few = new RetryPolicy(4, 4, Duration.ofMillis(1), Duration.ofMillis(1));
        try (KvClient client = KvClient.builder()
                .endpoints(a1.endpoint(), b1.endpoint())
                .retries(few)
                .build()) {
            assertThatThrownBy(() -> client.keys().put("k", "v"))
                    .isInstanceOf(DefiniteFailure.class)
                    .hasMessageStartingWith(KvError.SITE_FOLLOWS.text());
        } finally {
            close();
        }
    }

    @Test
    void readLinearizable_answeredByAStandby_goesToTheSiteThatLeadsFromThenOn() {
        aLeads();
        try (KvClient client = client(b1.endpoint(), b2.endpoint(), a1.endpoint(), a2.endpoint())) {
            for (int i = 0; i < 5; i++) {
                client.keys().read("k");
            }

            assertThat(b1.reads.get() + b2.reads.get())
                    .as("one for each member that was not known")
                    .isEqualTo(2);
            assertThat(a1.reads).hasValue(3);
        } finally {
            close();
        }
    }

    @Test
    void readLinearizable_siteThatLeadsCannotBeReached_staysWithTheStandby() throws IOException {
        String gone = "127.0.0.1:" + TestPortAllocator.take();
        b1.follow(gone);
        CallAttempts attempts = new CallAttempts();
        try (KvClient client = KvClient.builder()
                .endpoints(b1.endpoint(), gone)
                .listener(attempts)
                .build()) {
            for (int i = 0; i < 20; i++) {
                client.keys().read("k");
            }

            assertThat(b1.reads).hasValue(20);
            assertThat(attempts.sum)
                    .as("the lost site is left alone for a while")
                    .isLessThan(25);
        } finally {
            close();
        }
    }

    /** Adds up the attempts of all calls. */
    private static final class CallAttempts implements CallListener {
        volatile int sum;

        @Override
        public synchronized void onCallEnded(CallReport report) {
            sum += report.attempts();
        }
    }

    @Test
    void readStale_nearestMemberIsOfAStandby_isAnsweredThere() {
        aLeads();
        a1.delayMillis = 60;
        a2.delayMillis = 60;
        GetOptions stale = GetOptions.DEFAULT.consistency(Consistency.stale());
        try (KvClient client = client(a1.endpoint(), a2.endpoint(), b1.endpoint())) {
            await().atMost(Duration.ofSeconds(30)).until(() -> {
                int before = b1.reads.get();
                for (int i = 0; i < 5; i++) {
                    client.keys().read(KEY, stale);
                }
                return b1.reads.get() == before + 5;
            });
            client.keys().put("k", "v");

            assertThat(b1.refused).as("it has said what it is").hasValue(0);
            assertThat(a1.applied).hasValue(1);
        } finally {
            close();
        }
    }

    @Test
    void session_atBothSites_neverGoesBack() {
        a1.header = ResponseHeader.newBuilder().setClusterId(1).setRevision(100).build();
        b1.header = ResponseHeader.newBuilder().setClusterId(2).setRevision(50).build();
        b1.follow(a1.endpoint());
        try (KvClient client = client(b1.endpoint(), a1.endpoint())) {
            client.keys().read("k");
            client.keys().read("k");
            Session session = client.session(new Session.Token(1, 100));

            session.follow(new Session.Token(2, 50));
            session.keys().read(KEY, GetOptions.DEFAULT);

            assertThat(session.token().revision()).isEqualTo(100);
        } finally {
            close();
        }
    }
}
