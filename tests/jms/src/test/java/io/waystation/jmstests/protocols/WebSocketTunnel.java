package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;

/**
 * A WebSocket in the form of a socket, so that {@link StompClient} can use it. Each write is one
 * frame, and the close frames are the ends of the streams.
 */
public final class WebSocketTunnel extends Socket {
    private static final int BINARY = 0x82;
    private static final int CLOSE = 0x88;

    private final Socket socket;
    private final DataInputStream in;
    private int unreadBytes;

    /** Opens a WebSocket on a connected socket, with further headers such as an origin. */
    public WebSocketTunnel(Socket socket, String... headers) throws IOException {
        this.socket = socket;
        in = new DataInputStream(socket.getInputStream());
        StringBuilder request =
                new StringBuilder(
                        """
                        GET / HTTP/1.1\r
                        Upgrade: websocket\r
                        Connection: Upgrade\r
                        Sec-WebSocket-Version: 13\r
                        Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
                        """);
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        socket.getOutputStream().write((request + "\r\n").getBytes(US_ASCII));
        StringBuilder response = new StringBuilder();
        while (response.indexOf("\r\n\r\n") < 0) {
            response.append((char) in.readUnsignedByte());
        }
        assertTrue(response.toString().startsWith("HTTP/1.1 101 "), response::toString);
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                if (unreadBytes == 0) {
                    int first = in.readUnsignedByte();
                    int second = in.readUnsignedByte();
                    unreadBytes = first == CLOSE ? -1 : second < 126 ? second : in.readChar();
                }
                int count = Math.min(length, unreadBytes);
                if (count > 0) {
                    in.readFully(target, offset, count);
                    unreadBytes -= count;
                }
                return count;
            }
        };
    }

    /** Returns whether the node's close frame has been read. */
    public boolean hasCloseFrame() {
        return unreadBytes < 0;
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                writeFrame(BINARY, ByteBuffer.wrap(source, offset, length));
            }
        };
    }

    /** A mask of zeros changes no byte. */
    private void writeFrame(int first, ByteBuffer payload) throws IOException {
        int length = payload.remaining();
        ByteBuffer frame = ByteBuffer.allocate(14 + length).put((byte) first);
        if (length < 126) {
            frame.put((byte) (0x80 | length));
        } else if (length < 65_536) {
            frame.put((byte) 0xfe).putChar((char) length);
        } else {
            frame.put((byte) 0xff).putLong(length);
        }
        frame.putInt(0).put(payload);
        socket.getOutputStream().write(frame.array(), 0, frame.position());
    }

    @Override
    public void shutdownOutput() throws IOException {
        writeFrame(CLOSE, ByteBuffer.allocate(0));
    }

    @Override
    public void setSoTimeout(int timeoutMs) throws SocketException {
        socket.setSoTimeout(timeoutMs);
    }

    @Override
    public void setTcpNoDelay(boolean isOn) throws SocketException {
        socket.setTcpNoDelay(isOn);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
