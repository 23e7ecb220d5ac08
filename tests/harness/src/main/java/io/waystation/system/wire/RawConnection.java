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
 * A connection that sends remoting commands with a JSON header, one after the other, checking
 * nothing. Not thread-safe.
 */
public final class RawConnection implements AutoCloseable {
    /** Guards against hanging alone: an answer comes late on a slow test machine. */
    private static final int TIMEOUT_MS = 60_000;

    private static final int CLIENT_VERSION = 513;
    private static final int LENGTH_OF_HEADER = 0x00FF_FFFF;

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

    /** The answer to a command. */
    public record Answer(int code, String remark, Map<String, String> fields, String body) {}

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
     * Sends a command and waits for its answer; commands of the server in between are passed over.
     */
    public Answer call(int code, Map<String, String> fields, String body) {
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
     * Writes bytes as they are. What the server has closed by then takes none, which is no error.
     */
    public void write(byte[] bytes) {
        try {
            out.write(bytes);
            out.flush();
        } catch (IOException closed) {
            return;
        }
    }

    /** Waits for the end of the connection; false when the server sends something, or nothing. */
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

    /** The code of the next answer; none when the connection ends first. */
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

    private byte[] header(int code, int number, Map<String, String> fields) throws IOException {
        ObjectNode header = json.createObjectNode();
        header.put("code", code);
        header.put("flag", 0);
        header.put("language", "JAVA");
        header.put("opaque", number);
        header.put("serializeTypeCurrentRPC", "JSON");
        header.put("version", CLIENT_VERSION);
        header.set("extFields", json.valueToTree(fields));
        return json.writeValueAsBytes(header);
    }

    private Answer read(int number) throws IOException {
        while (true) {
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            JsonNode header = json.readTree(frame, Integer.BYTES, headerLength(frame));
            boolean response = (header.path("flag").asInt() & 1) == 1;
            if (response && header.path("opaque").asInt() == number) {
                int bodyAt = Integer.BYTES + headerLength(frame);
                return new Answer(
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
        int mark =
                (frame[0] & 0xFF) << 24
                        | (frame[1] & 0xFF) << 16
                        | (frame[2] & 0xFF) << 8
                        | (frame[3] & 0xFF);
        return mark & LENGTH_OF_HEADER;
    }
}
