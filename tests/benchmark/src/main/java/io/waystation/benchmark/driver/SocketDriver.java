package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Bodies;
import io.waystation.benchmark.load.Driver;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.load.Waits;
import io.waystation.benchmark.load.Workload;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;

/** The client of the baseline. It writes a length and a body, and waits for one byte. */
public final class SocketDriver implements Driver {
    private final Socket socket;
    private final Bodies bodies;

    public SocketDriver(Target target) throws IOException {
        socket = connect(target);
        bodies = target.jms().bodies();
    }

    static Socket connect(Target target) throws IOException {
        URI address = URI.create("tcp://" + target.address().replace("tcp://", ""));
        Socket socket = new Socket(address.getHost(), address.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Waits.LIMIT.toMillis());
        return socket;
    }

    private void send(byte[] body) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.length);
        socket.getOutputStream().write(frame.putInt(body.length).put(body).array());
        if (socket.getInputStream().read() < 0) {
            throw new EOFException("The baseline has closed the connection");
        }
    }

    @Override
    public void probe() throws IOException {
        send(bodies.next());
    }

    @Override
    public Workload workload(Mode mode) {
        SendLoad sends = new SendLoad(() -> this::send, bodies);
        return length -> sends.run(mode, length);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
