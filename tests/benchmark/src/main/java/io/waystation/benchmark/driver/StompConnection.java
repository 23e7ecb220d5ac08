package io.waystation.benchmark.driver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.waystation.benchmark.load.Target;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The part of STOMP 1.2 that the loads need. Headers are lines that end with a line feed, and
 * bodies have no zero byte. Not thread-safe.
 */
final class StompConnection implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final byte[] NO_BODY = {};

    private final Socket socket;
    private final OutputStream out;
    private final byte[] input = new byte[BUFFER_BYTES];
    private int position;
    private int limit;

    /** The text of a frame, from its command to the end of its body. */
    record Frame(String text) {
        @Nullable String header(String name) {
            int start = text.indexOf("\n" + name + ":", 0, text.indexOf("\n\n"));
            return start < 0
                    ? null
                    : text.substring(start + name.length() + 2, text.indexOf('\n', start + 1));
        }
    }

    StompConnection(Target target) throws IOException {
        socket = SocketDriver.connect(target);
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
        write("CONNECT", "accept-version:1.2\nhost:localhost\n");
        expect("CONNECTED");
    }

    void write(String command, String headers) throws IOException {
        write(command, headers, NO_BODY);
    }

    private void write(String command, String headers, byte[] body) throws IOException {
        out.write((command + "\n" + headers + "\n").getBytes(ISO_8859_1));
        out.write(body);
        out.write(0);
        out.flush();
    }

    /** Writes a frame, and waits for its receipt. */
    void confirm(String command, String headers) throws IOException {
        write(command, headers + "receipt:r\n");
        expect("RECEIPT");
    }

    /** Sends a persistent message without waiting. */
    void send(String queue, String headers, byte[] body) throws IOException {
        String own = "destination:" + queue + "\npersistent:true\ncontent-length:" + body.length;
        write("SEND", own + "\n" + headers, body);
    }

    void sendAndWait(String queue, String headers, byte[] body) throws IOException {
        send(queue, headers + "receipt:r\n", body);
        expect("RECEIPT");
    }

    /**
     * Receives and acknowledges messages up to the last one, and returns their number after the
     * broker has processed the acknowledgements.
     */
    long consume(String queue, Predicate<Frame> isLast) throws IOException {
        write("SUBSCRIBE", "id:1\nack:client-individual\ndestination:" + queue + "\n");
        long count = 0;
        Frame message;
        do {
            message = expect("MESSAGE");
            write("ACK", "id:" + Objects.requireNonNull(message.header("ack")) + "\n");
            count++;
        } while (!isLast.test(message));
        confirm("UNSUBSCRIBE", "id:1\n");
        return count;
    }

    /** Reads the next frame, and fails if it has another command. */
    private Frame expect(String command) throws IOException {
        String text = readToZero().stripLeading();
        if (!text.startsWith(command + "\n")) {
            throw new IOException("Expected " + command + ", but got " + text);
        }
        return new Frame(text);
    }

    private String readToZero() throws IOException {
        StringBuilder text = new StringBuilder();
        while (true) {
            int start = position;
            while (position < limit && input[position] != 0) {
                position++;
            }
            text.append(new String(input, start, position - start, ISO_8859_1));
            if (position < limit) {
                position++;
                return text.toString();
            }
            position = 0;
            limit = socket.getInputStream().read(input);
            if (limit < 0) {
                throw new EOFException("The broker has closed the connection");
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (socket) {
            write("DISCONNECT", "");
        }
    }
}
