package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Exchanges STOMP frames as text, without escaping anything. Not thread-safe. */
public final class StompClient implements AutoCloseable {
    private static final int CHUNK_BYTES = 1_024;

    public final Socket socket;
    private final InputStream in;

    public record Frame(String command, Map<String, String> headers, String body) {
        public String get(String name) {
            return headers.get(name);
        }
    }

    public StompClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    StompClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(20_000);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    public static StompClient connect(int port, String version, String... headers)
            throws IOException {
        return connect(new Socket(InetAddress.getLoopbackAddress(), port), version, headers);
    }

    public static StompClient connect(Socket socket, String version, String... headers)
            throws IOException {
        StompClient client = new StompClient(socket);
        client.write(
                "CONNECT",
                "",
                Stream.concat(Stream.of("accept-version:" + version), Stream.of(headers))
                        .toArray(String[]::new));
        assertEquals(version, client.expect("CONNECTED").get("version"));
        return client;
    }

    public void write(String raw) throws IOException {
        socket.getOutputStream().write(raw.getBytes(StandardCharsets.UTF_8));
    }

    public void write(String command, String body, String... headers) throws IOException {
        write(
                command
                        + "\n"
                        + Stream.of(headers).map(line -> line + "\n").collect(Collectors.joining())
                        + "\n"
                        + body
                        + "\0");
    }

    /** Writes a frame, and waits for its receipt, which must be the next frame. */
    public void confirm(String command, String body, String... headers) throws IOException {
        write(command + "\nreceipt:r", body, headers);
        assertEquals("r", expect("RECEIPT").get("receipt-id"));
    }

    public void send(String destination, String... bodies) throws IOException {
        for (String body : bodies) {
            confirm("SEND", body, "destination:" + destination);
        }
    }

    public Frame expect(String command) throws IOException {
        Frame frame = read();
        assertEquals(command, frame.command, frame::toString);
        return frame;
    }

    public Frame expectMessage(String body) throws IOException {
        Frame frame = expect("MESSAGE");
        assertEquals(body, frame.body);
        return frame;
    }

    /** Expects an ERROR frame with some text, and then the end of the connection. */
    public Frame expectError(String text) throws IOException {
        Frame error = expect("ERROR");
        assertTrue(error.body.contains(text), error.body);
        assertThrows(IOException.class, this::read);
        return error;
    }

    public Frame read() throws IOException {
        String command = "";
        while (command.isEmpty()) {
            command = until('\n');
        }
        Map<String, String> headers = new LinkedHashMap<>();
        for (String line = until('\n'); !line.isEmpty(); line = until('\n')) {
            headers.putIfAbsent(
                    line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1));
        }
        byte[] counted =
                in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
        return new Frame(
                command, headers, new String(counted, StandardCharsets.UTF_8) + until('\0'));
    }

    String until(char delimiter) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK_BYTES];
        while (true) {
            in.mark(chunk.length);
            int length = in.read(chunk);
            if (length < 0) {
                throw new EOFException();
            }
            int end = 0;
            while (end < length && chunk[end] != delimiter) {
                end++;
            }
            text.write(chunk, 0, end);
            if (end < length) {
                in.reset();
                in.skipNBytes(end + 1L);
                return text.toString(StandardCharsets.UTF_8);
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
