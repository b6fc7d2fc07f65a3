package io.lockstep.cli.walk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.client.KeyValue;
import io.lockstep.client.Keyspace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A short part of the operator's walk, and the proof that its oracles notice what they should. */
@Tag("full")
@Timeout(600)
final class WalkTest {
    @TempDir
    Path temp;

    @Test
    void walks_throughTheMainProcedures_violateNoOracle() throws Exception {
        Walks walks = new Walks(temp, new Report(temp.resolve("report")), Duration.ofHours(1));
        walks.add("standby: promote b, switch b, fail-over a, follow-by-force b; standby: crash b, set-back a");

        assertThat(walks.run(1)).isEmpty();
    }

    @Test
    void oracles_dataChangesBehindTheClientsBack_notice() throws Exception {
        try (Walker walker = new Walker(Setup.parse("standby"), temp.resolve("walker"))) {
            walker.begin();
            World world = walker.world();
            Oracles oracles = new Oracles(world);
            WalkMachine a = world.place("a");
            Keyspace keys = a.client().keys().withTimeout(World.TIMEOUT);
            List<KeyValue> own = keys.list(Clients.OWN).keyValues();
            assertThat(oracles.brokenRules()).isEmpty();

            world.ledger.replaced(own.get(0).value(), a, true);
            own.stream().skip(1).forEach(key -> keys.delete(key.key()));
            keys.put(RoamingClient.COUNTER + "twice", "2");
            world.moveDataAway(world.place("b"));

            assertThat(oracles.brokenRules())
                    .containsExactlyInAnyOrder(
                            "O1 acknowledged writes are gone, and in no list",
                            "O6 a deleted key is back",
                            "O6 an addition counts twice");
            keys.delete("lock");
            assertThatThrownBy(() -> Oracles.within(World.TIMEOUT, () -> world.clients.writeEverywhere() == null))
                    .hasMessageContaining("a lock has two holders");
        }
    }
}
