package io.lockstep.node.boot.process;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The socket of sd_notify(3). Java has no datagram sockets in the Unix domain, so this calls the C library. The program
 * {@code systemd-notify} would not do: by default, systemd listens only to the main process of a service.
 */
final class SystemdNotifySocket {
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;

    interface LibC extends Library {
        int socket(int domain, int type, int protocol) throws LastErrorException;

        NativeLong sendto(int socket, byte[] message, NativeLong length, int flags, byte[] address, int addressLength)
                throws LastErrorException;

        int close(int socket);
    }

    private final LibC libc;
    private final byte[] address;

    /** @param name a path, or {@code @} and a name in the abstract namespace */
    SystemdNotifySocket(String name) throws IOException {
        byte[] path = name.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
        address = ByteBuffer.allocate(Short.BYTES + path.length)
                .order(ByteOrder.nativeOrder())
                .putShort(AF_UNIX)
                .put(path)
                .array();
        try {
            libc = Native.load("c", LibC.class);
        } catch (LinkageError e) {
            throw new IOException("the C library can't be called: " + e.getMessage(), e);
        }
    }

    void send(String message) throws IOException {
        byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
        try {
            int socket = libc.socket(AF_UNIX, SOCK_DGRAM, 0);
            try {
                libc.sendto(socket, bytes, new NativeLong(bytes.length), 0, address, address.length);
            } finally {
                libc.close(socket);
            }
        } catch (LastErrorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
