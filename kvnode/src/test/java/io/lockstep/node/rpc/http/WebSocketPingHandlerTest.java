package io.lockstep.node.rpc.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WebSocketPingHandlerTest {
    private final List<String> pongs = new ArrayList<>();
    private final List<ChannelPromise> unread = new ArrayList<>();

    @Test
    void pings_ofAClientThatDoesNotRead_holdOnePongAndTheNewestIsAnsweredLater() {
        EmbeddedChannel channel = new EmbeddedChannel(new Unread(), new WebSocketPingHandler());

        for (int ping = 0; ping < 1_000; ping++) {
            channel.writeInbound(new PingWebSocketFrame(Unpooled.copiedBuffer("ping " + ping, UTF_8)));
        }
        assertThat(pongs).containsExactly("ping 0");

        unread.get(0).setSuccess();
        unread.get(1).setSuccess();
        assertThat(pongs).containsExactly("ping 0", "ping 999");
    }

    /** A connection whose writes complete only when the test says so. */
    private final class Unread extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext ctx, Object frame, ChannelPromise promise) {
            pongs.add(((PongWebSocketFrame) frame).content().toString(UTF_8));
            unread.add(promise);
        }
    }
}
