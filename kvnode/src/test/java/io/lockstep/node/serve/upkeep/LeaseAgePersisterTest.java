package io.lockstep.node.serve.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.proto.site.SiteRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A first process has seen a lease of three hours for an hour. */
class LeaseAgePersisterTest {
    private static final SiteRecord LEADS = SiteRecord.getDefaultInstance();
    private static final Lease LEASE = new Lease(7, 3 * 3600, 1, 0);

    private Path file;
    private long nowNanos;

    @BeforeEach
    void firstProcess(@TempDir Path folder) {
        file = folder.resolve("ages");
        assertThat(hoursLeftAfterAnHour(LEASE, LEADS)).isEqualTo(2);
    }

    private long hoursLeftAfterAnHour(Lease lease, SiteRecord site) {
        LeaseClock clock = runForAnHour(List.of(lease), site);
        return TimeUnit.NANOSECONDS.toHours(clock.remainingNanos(lease.id()).orElseThrow());
    }

    private LeaseClock runForAnHour(List<Lease> all, SiteRecord site) {
        nowNanos = 0;
        LeaseClock clock = new LeaseClock(() -> nowNanos);
        clock.loaded(all);
        LeaseAgePersister ages =
                new LeaseAgePersister(clock, new RetentionAgeFile(file, () -> true, Runnable::run), site);
        ages.onTick(nowNanos, site);
        nowNanos = TimeUnit.HOURS.toNanos(1);
        ages.onTick(nowNanos, site);
        return clock;
    }

    @Test
    void restarts_addUpToTheTtl() {
        assertThat(hoursLeftAfterAnHour(LEASE, LEADS)).isEqualTo(1);
        assertThat(hoursLeftAfterAnHour(LEASE, LEADS)).isZero();
    }

    @Test
    void restart_renewedAfterTheNote_getsTheFullTtl() {
        assertThat(hoursLeftAfterAnHour(new Lease(7, LEASE.ttlSeconds(), 1, 1), LEADS))
                .isEqualTo(2);
    }

    @Test
    void restart_promotedAfterTheNote_getsTheFullTtl() {
        assertThat(hoursLeftAfterAnHour(LEASE, LEADS.toBuilder().setEpoch(2).build()))
                .isEqualTo(2);
    }

    @Test
    void restart_ageIsDamaged_getsTheFullTtl() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 2 * Long.BYTES]++;
        Files.write(file, bytes);

        assertThat(hoursLeftAfterAnHour(LEASE, LEADS)).isEqualTo(2);
    }

    @Test
    void restart_withSeveralPagesOfLeases_keepsTheAgeOfEachLongOne() {
        List<Lease> all = LongStream.rangeClosed(1, 4_500)
                .mapToObj(id -> new Lease(id, id > 2_500 ? 60 : 3 * 3600, id, 0))
                .toList();
        runForAnHour(all, LEADS);

        LeaseClock clock = runForAnHour(all, LEADS);

        assertThat(all.subList(0, 2_500))
                .allMatch(lease -> clock.remainingNanos(lease.id()).orElseThrow() == TimeUnit.HOURS.toNanos(1));
        assertThat(file).hasSize(2_500 * 48 + 8);
    }
}
