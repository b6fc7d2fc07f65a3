package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TlsHandshakeQueueTest {
    @Test
    void otherHost_doesNotWaitBehindAHerd() {
        TlsHandshakeQueue queue =
                new TlsHandshakeQueue(Duration.ofSeconds(1), new TlsHandshakeFailureLog(line -> {}, 0));
        EmbeddedChannel channel = new EmbeddedChannel();
        List<String> started = new ArrayList<>();
        for (String host : List.of("herd", "herd", "herd", "other")) {
            queue.add(channel.eventLoop(), host, () -> started.add(host));
        }
        channel.advanceTimeBy(1, TimeUnit.MINUTES);
        channel.runPendingTasks();
        assertThat(started).containsExactly("herd", "other", "herd", "herd");
    }

    @Test
    void herd_startsAFewAtATimeInOrder_exceptForThoseThatLeft() {
        TlsHandshakeQueue queue =
                new TlsHandshakeQueue(Duration.ofSeconds(1), new TlsHandshakeFailureLog(line -> {}, 0));
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        List<Integer> started = new ArrayList<>();
        Runnable left = () -> started.add(-1);
        queue.add(channel.eventLoop(), "herd", left);
        IntStream.range(0, 3 * TlsHandshakeQueue.STARTS_PER_TURN)
                .forEach(i -> queue.add(channel.eventLoop(), "herd", () -> started.add(i)));
        queue.remove(channel.eventLoop(), "herd", left);

        for (int turn = 1; turn <= 3; turn++) {
            channel.advanceTimeBy(1, TimeUnit.MINUTES);
            channel.runPendingTasks();
            assertThat(started)
                    .isEqualTo(IntStream.range(0, turn * TlsHandshakeQueue.STARTS_PER_TURN)
                            .boxed()
                            .toList());
        }
    }
}
