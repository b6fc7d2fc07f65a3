package io.lockstep.node.embedded;

/** Gives tests in other packages a {@link PausableTcpProxy}: a port in front of a node's client port, which they can cut. */
public final class Cable implements AutoCloseable {
    private final PausableTcpProxy proxy;

    public Cable(String clientUrl) {
        proxy = PausableTcpProxy.to(clientUrl);
    }

    public String url() {
        return proxy.url();
    }

    public void cut() {
        proxy.cut();
    }

    public void heal() {
        proxy.heal();
    }

    @Override
    public void close() {
        proxy.close();
    }
}
