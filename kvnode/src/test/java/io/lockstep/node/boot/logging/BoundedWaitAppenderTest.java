package io.lockstep.node.boot.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoundedWaitAppenderTest {
    @Test
    void hungTarget_blocksNoCaller_andLaterGetsTheQueueAndTheNumberOfDroppedLines() throws Exception {
        CountDownLatch thawed = new CountDownLatch(1);
        List<String> lines = new CopyOnWriteArrayList<>();
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        Appender<ILoggingEvent> target = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                Uninterruptibles.awaitUninterruptibly(thawed);
                lines.add(event.getFormattedMessage());
            }
        };
        target.setContext(context);
        target.start();
        BoundedWaitAppender appender = new BoundedWaitAppender(target, false);
        appender.start();
        Logger logger = context.getLogger("test");
        logger.addAppender(appender);
        int kept = 1 + BoundedWaitAppender.MAX_QUEUED_EVENTS;
        List<String> logged =
                IntStream.range(0, kept + 7).mapToObj(Integer::toString).toList();

        try {
            CompletableFuture.runAsync(() -> logged.forEach(logger::info)).get(30, TimeUnit.SECONDS);
        } finally {
            thawed.countDown();
            context.stop();
        }

        await().until(() -> lines.size() > kept);
        assertThat(lines.subList(0, kept)).isEqualTo(logged.subList(0, kept));
        assertThat(lines.get(kept)).startsWith("7 lines were dropped");
    }
}
