package io.lockstep.proto.host;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * Checks whether a server could listen on an address, without listening on it.
 *
 * <p>A socket outlives its {@code close} while the kernel has another reference to it: for example, while another
 * thread starts a process, or while a program lists this process's open files. A probe that listened would then keep
 * the real server from binding. A socket that is only bound, with {@code SO_REUSEADDR}, does not.
 */
public final class PortProbe {
    private PortProbe() {}

    /** Throws what a server would get when it binds this address. A port in {@code TIME_WAIT} counts as free. */
    public static void requireFree(InetSocketAddress address) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
        }
    }
}
