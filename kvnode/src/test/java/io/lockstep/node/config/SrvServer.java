package io.lockstep.node.config;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** A name server on the loopback interface that knows only SRV records (RFC 1035 and 2782). */
final class SrvServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final short RESPONSE = (short) 0x8580;
    private static final short NO_SUCH_NAME = (short) 0x8583;
    private static final short NAME_OF_QUESTION = (short) (0xC000 | HEADER_BYTES);
    private static final short SRV = 33;
    private static final short INTERNET = 1;

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
    private final Map<String, List<String>> zone;

    /** @param zone host:port of the records of each name */
    SrvServer(Map<String, List<String>> zone) throws IOException {
        this.zone = zone;
        Thread thread = new Thread(this::serve, "srv-server");
        thread.setDaemon(true);
        thread.start();
    }

    String url() {
        return "dns://127.0.0.1:" + socket.getLocalPort();
    }

    private void serve() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                packet.setLength(answerInPlace(ByteBuffer.wrap(packet.getData())));
                socket.send(packet);
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private int answerInPlace(ByteBuffer message) {
        StringJoiner name = new StringJoiner(".");
        message.position(HEADER_BYTES);
        for (int length = message.get(); length > 0; length = message.get()) {
            byte[] label = new byte[length];
            message.get(label);
            name.add(new String(label, StandardCharsets.US_ASCII));
        }
        message.getInt(); // type and class
        List<String> records = zone.getOrDefault(name.toString(), List.of());
        message.putShort(2, records.isEmpty() ? NO_SUCH_NAME : RESPONSE).putShort(6, (short) records.size());
        for (String record : records) {
            String[] parts = record.split(":", 2);
            message.putShort(NAME_OF_QUESTION).putShort(SRV).putShort(INTERNET).putInt(60);
            message.putShort((short) (parts[0].length() + 8)).putInt(0).putShort((short) Integer.parseInt(parts[1]));
            for (String label : parts[0].split("\\.", -1)) {
                message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
            }
            message.put((byte) 0);
        }
        return message.position();
    }

    @Override
    public void close() {
        socket.close();
    }
}
