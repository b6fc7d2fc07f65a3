package io.lockstep.node.rpc.port;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import com.google.common.base.Throwables;
import io.netty.util.IllegalReferenceCountException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * A client port of this process that gets each input of a fuzzer on a new connection. The port must end the connection, and must not
 * log an exception that shows a bug. This takes over the logging, so it is only for Jazzer's own process.
 */
final class FuzzedPort extends AppenderBase<ILoggingEvent> {
    private static final int TIMEOUT_MILLIS = 120_000;

    private final TestPort port = new TestPort();
    /** Set by the port's threads, read by the fuzzer's. */
    private final AtomicReference<Throwable> bug = new AtomicReference<>();

    FuzzedPort() throws IOException {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.addAppender(this);
        ((Logger) LoggerFactory.getLogger("io.lockstep")).setLevel(Level.DEBUG);
        start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getThrowableProxy() instanceof ThrowableProxy logged) {
            Throwable cause = Throwables.getRootCause(logged.getThrowable());
            boolean isOurs = event.getLoggerName().startsWith("io.lockstep.");
            if ((isOurs && event.getLevel() == Level.ERROR) || isBug(cause)) {
                bug.compareAndSet(null, logged.getThrowable());
            }
        }
    }

    private static boolean isBug(Throwable cause) {
        return cause instanceof Error
                || cause instanceof NullPointerException
                || cause instanceof IndexOutOfBoundsException
                || cause instanceof ClassCastException
                || cause instanceof IllegalReferenceCountException;
    }

    /** Sends the opening, reads the response up to a text, and sends the input. */
    static Socket send(TestPort port, String opening, String awaited, byte[] input) throws IOException {
        Socket socket = port.connect();
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        TestPort.write(socket, opening);
        await(socket, awaited);
        socket.getOutputStream().write(input);
        return socket;
    }

    static void await(Socket socket, String text) throws IOException {
        InputStream in = socket.getInputStream();
        StringBuilder read = new StringBuilder();
        while (!read.toString().endsWith(text)) {
            int next = in.read();
            if (next < 0) {
                throw new AssertionError("the connection ended before \"" + text + "\": " + read);
            }
            read.append((char) next);
        }
    }

    void feed(String opening, String awaited, byte[] input) throws IOException {
        try (Socket socket = send(port, opening, awaited, input)) {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException reset) {
            if (reset instanceof ConnectException) {
                throw reset;
            }
        }
        synchronized (port.node) {
            port.node.proposed.clear();
        }
        port.node.steps.clear();
        if (bug.get() != null) {
            throw new AssertionError("this input, or one shortly before it, caused an exception", bug.get());
        }
    }
}
