package sample;

import io.vertx.core.impl.VertxBuilder;
import io.vertx.core.impl.transports.EpollTransport;
import io.vertx.core.spi.VertxServiceProvider;

/** Makes jetcd's connections use epoll. jetcd 0.7 creates its Vert.x itself, and has no setting for that. */
public final class NativeTransport implements VertxServiceProvider {
    @Override
    public void init(VertxBuilder builder) {
        builder.findTransport(new EpollTransport());
    }
}
