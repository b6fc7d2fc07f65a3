package io.lockstep.node.embedded;

/** Gives tests in other packages a {@link Relay}: a port in front of a node's client port, which they can cut. */
public final class Cable implements AutoCloseable {
    private final Relay relay;

    public Cable(String clientUrl) {
        relay = Relay.to(clientUrl);
    }

    public String url() {
        return relay.url();
    }

    public void cut() {
        relay.cut();
    }

    public void heal() {
        relay.heal();
    }

    @Override
    public void close() {
        relay.close();
    }
}
