package io.waystation.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.transport.Credentials.Side;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/** One end of a connection on a plain socket, with which a test can send arbitrary bytes. */
final class RawPeer implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;

    RawPeer(int port) throws IOException {
        this(InetAddress.getLoopbackAddress().getHostAddress(), port);
    }

    RawPeer(String host, int port) throws IOException {
        this(new Socket(host, port));
    }

    RawPeer(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(RecordingListener.TIMEOUT_S));
        in = new DataInputStream(socket.getInputStream());
    }

    void send(byte... bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    byte[] receive(int bytes) throws IOException {
        byte[] received = new byte[bytes];
        in.readFully(received);
        return received;
    }

    /** Returns the next frame from its endpoint id on. */
    ByteBuffer receiveFrame() throws IOException {
        int length = ByteBuffer.wrap(receive(Frames.LENGTH_BYTES)).getInt();
        return ByteBuffer.wrap(receive(length)).position(Integer.BYTES);
    }

    byte[] receiveHello() throws IOException {
        byte[] head = receive(Integer.BYTES + Short.BYTES + Credentials.CHALLENGE_BYTES + 1);
        byte[] id = receive(head[head.length - 1]);
        return ByteBuffer.allocate(head.length + id.length).put(head).put(id).array();
    }

    /**
     * Sends the first two handshake messages, the hello and the authentication proof. Returns both
     * so that a test can replay them.
     */
    byte[][] prove(NodeId self, String secret) throws IOException {
        return prove(self, secret, FeatureLevel.LATEST);
    }

    byte[][] prove(NodeId self, String secret, FeatureLevel supported) throws IOException {
        return prove(Side.INITIATOR, self, secret, supported);
    }

    byte[][] prove(Side side, NodeId self, String secret, FeatureLevel supported)
            throws IOException {
        Credentials credentials = new Credentials(self, secret);
        byte[] hello = credentials.hello();
        ByteBuffer.wrap(hello).putShort(Integer.BYTES, (short) supported.number());
        send(hello);
        byte[] proof = credentials.proof(side, hello, receiveHello());
        send(proof);
        return new byte[][] {hello, proof};
    }

    /** Performs the complete handshake. */
    void agree(NodeId self) throws IOException {
        greet(self);
        send(Handshake.AGREED);
        receive(1);
    }

    /**
     * Performs the handshake except for its last step, the agreement message that accepts the
     * connection. All raw peers with the same node id appear as the same process.
     */
    void greet(NodeId self) throws IOException {
        prove(self, Cluster.SECRET);
        exchangeGreetings();
    }

    void exchangeGreetings() throws IOException {
        receive(Credentials.PROOF_BYTES);
        send(new Greeting(1, 0, 0, false, "").encode());
        receive(ByteBuffer.wrap(receive(Short.BYTES)).getShort());
    }

    static byte[] frame(int channel, ByteBuffer message) {
        ByteBuf frame = Frames.encode(ByteBufAllocator.DEFAULT, channel, message);
        byte[] bytes = new byte[frame.readableBytes()];
        frame.readBytes(bytes).release();
        return bytes;
    }

    /**
     * Waits for the other end to close the connection, discarding any data. Returns false on a
     * timeout.
     */
    boolean isClosed() {
        try {
            byte[] rest = new byte[65_536];
            int read;
            do {
                read = in.read(rest);
            } while (read >= 0);
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
