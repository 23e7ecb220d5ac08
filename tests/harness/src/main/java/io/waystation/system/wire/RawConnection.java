package io.waystation.system.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalInt;

/**
 * A blocking connection that sends remoting commands with JSON headers, one at a time and without
 * validation. Not thread-safe.
 */
public final class RawConnection implements AutoCloseable {
    /**
     * The read timeout. It only guards against a hang, and is long because responses can be late on
     * a slow test machine.
     */
    private static final int TIMEOUT_MS = 60_000;

    private static final int CLIENT_VERSION = 513;
    private static final int HEADER_LENGTH_MASK = 0x00FF_FFFF;

    private final ObjectMapper json = new ObjectMapper();
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private int opaque;

    private RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        this.out = new DataOutputStream(socket.getOutputStream());
    }

    /** The response to a command. */
    public record Response(int code, String remark, Map<String, String> fields, String body) {}

    /** Connects to {@code host:port}. */
    public static RawConnection open(String address) {
        int colon = address.lastIndexOf(':');
        try {
            Socket socket =
                    new Socket(
                            address.substring(0, colon),
                            Integer.parseInt(address.substring(colon + 1)));
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            return new RawConnection(socket);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Sends a command and waits for its response, skipping any requests that the server sends in
     * the meantime.
     */
    public Response call(int code, Map<String, String> fields, String body) {
        try {
            int sent = ++opaque;
            byte[] header = header(code, sent, fields);
            byte[] content = body.getBytes(StandardCharsets.UTF_8);
            out.writeInt(Integer.BYTES + header.length + content.length);
            out.writeInt(header.length);
            out.write(header);
            out.write(content);
            out.flush();
            return read(sent);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Writes raw bytes. Write errors are ignored, because the server may already have closed the
     * connection.
     */
    public void write(byte[] bytes) {
        try {
            out.write(bytes);
            out.flush();
        } catch (IOException closed) {
            return;
        }
    }

    /**
     * Waits for the server to close the connection. Returns false if the server sends data or the
     * read times out.
     */
    public boolean isClosedByServer() {
        try {
            return in.read() < 0;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    /** Waits for the end of the connection, and returns whether it was reset instead of closed. */
    public boolean isResetByServer() throws IOException {
        try {
            in.transferTo(OutputStream.nullOutputStream());
            return false;
        } catch (SocketException reset) {
            return true;
        }
    }

    /** Returns the code of the next response, or empty if the connection ends first. */
    public OptionalInt readCode() {
        try {
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            JsonNode header = json.readTree(frame, Integer.BYTES, headerLength(frame));
            return OptionalInt.of(header.path("code").asInt());
        } catch (IOException closed) {
            return OptionalInt.empty();
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] header(int code, int requestId, Map<String, String> fields) throws IOException {
        ObjectNode header = json.createObjectNode();
        header.put("code", code);
        header.put("flag", 0);
        header.put("language", "JAVA");
        header.put("opaque", requestId);
        header.put("serializeTypeCurrentRPC", "JSON");
        header.put("version", CLIENT_VERSION);
        header.set("extFields", json.valueToTree(fields));
        return json.writeValueAsBytes(header);
    }

    private Response read(int requestId) throws IOException {
        while (true) {
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            JsonNode header = json.readTree(frame, Integer.BYTES, headerLength(frame));
            boolean isResponse = (header.path("flag").asInt() & 1) == 1;
            if (isResponse && header.path("opaque").asInt() == requestId) {
                int bodyAt = Integer.BYTES + headerLength(frame);
                return new Response(
                        header.path("code").asInt(),
                        header.path("remark").asText(""),
                        fields(header.path("extFields")),
                        new String(frame, bodyAt, frame.length - bodyAt, StandardCharsets.UTF_8));
            }
        }
    }

    private static Map<String, String> fields(JsonNode node) {
        Map<String, String> fields = new LinkedHashMap<>();
        node.properties().forEach(field -> fields.put(field.getKey(), field.getValue().asText()));
        return fields;
    }

    private static int headerLength(byte[] frame) {
        int typeAndLength =
                (frame[0] & 0xFF) << 24
                        | (frame[1] & 0xFF) << 16
                        | (frame[2] & 0xFF) << 8
                        | (frame[3] & 0xFF);
        return typeAndLength & HEADER_LENGTH_MASK;
    }
}
