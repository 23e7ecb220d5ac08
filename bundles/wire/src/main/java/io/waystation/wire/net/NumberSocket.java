package io.waystation.wire.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.waystation.wire.FrameCodec;
import io.waystation.wire.RemotingCommand;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * A blocking socket that carries one request, and then only numbers to the server's {@link
 * NumberReader}. A number that has been written arrives even if this process is killed at once.
 *
 * <p>That does not hold for a {@link RemotingChannel}: the kernel resets the socket of a process
 * that dies with unread data, and discards what it has not yet transmitted. Thread-safe.
 */
public final class NumberSocket implements Closeable {
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    private final Socket plain = new Socket(Proxy.NO_PROXY);

    /** The same socket, or else TLS on top of it. */
    private volatile Socket outer = plain;

    private volatile long written;

    /**
     * Connects, and returns the response to the request that makes the server read numbers.
     *
     * @param timeoutMs the time limit of the connect, and of each read
     */
    public RemotingCommand open(
            InetSocketAddress server, TlsOptions tls, RemotingCommand request, int timeoutMs)
            throws IOException {
        plain.connect(server, timeoutMs);
        plain.setSoTimeout(timeoutMs);
        outer = tls.secure(plain, server);
        ByteBuf frame = Unpooled.buffer();
        FrameCodec.encode(request, frame);
        plain.setTcpNoDelay(true);
        outer.getOutputStream().write(ByteBufUtil.getBytes(frame));
        // From here on, the kernel collects the numbers in few packets.
        plain.setTcpNoDelay(false);

        DataInputStream in = new DataInputStream(outer.getInputStream());
        int length = in.readInt();
        if (length < 0 || length > RESPONSE_BYTES_MAX) {
            throw new IOException("A response of " + length + " bytes is invalid");
        }
        byte[] response = new byte[length];
        in.readFully(response);
        return FrameCodec.decode(Unpooled.wrappedBuffer(response), length);
    }

    /** Hands numbers to the kernel. It blocks while the server does not read. */
    public synchronized void write(long[] numbers) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(numbers.length * Long.BYTES);
        bytes.asLongBuffer().put(numbers);
        outer.getOutputStream().write(bytes.array());
        written += numbers.length;
    }

    /** Returns how many numbers have been written. */
    public long written() {
        return written;
    }

    /** Returns false if the socket is closed, or has unread data, which voids its guarantee. */
    public boolean isIntact() {
        try {
            return plain.getInputStream().available() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Ends a call that blocks, and does not block itself. The written numbers still arrive. */
    @Override
    public void close() throws IOException {
        plain.close();
    }
}
