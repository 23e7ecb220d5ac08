package io.waystation.wire.jms;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Drives a link in virtual time, and records what it does. */
final class RecordingDriver
        implements ResumableLink.Driver<RecordingDriver.Socket, RecordingDriver.Call> {
    static final String SUCCESS = "SUCCESS";
    static final String DROPPED = "DROPPED";

    final List<JmsFields> pushed = new ArrayList<>();
    final ResumableLink<Socket, Call> link = new ResumableLink<>(this);
    long nowNs;
    Runnable whenInDoubt = () -> {};

    static final class Socket {
        /** The requests that the broker has not read yet. */
        final Deque<Call> written = new ArrayDeque<>();

        /** What the broker has written, and the client has not read yet. */
        final Deque<Runnable> unread = new ArrayDeque<>();

        boolean isClosed;
    }

    static final class Call extends QueuedRequest {
        /** All that the caller has been told: a success, a drop or the name of an error. */
        final List<String> outcomes = new ArrayList<>();

        Call(JmsOperation operation, byte[] body, long sequence) {
            super(operation, body, sequence);
        }

        JmsFields fields() {
            return JmsFields.decode(body);
        }

        @Override
        protected void complete(JmsFields response) {
            outcomes.add(SUCCESS);
        }

        @Override
        protected void fail(WireException cause) {
            outcomes.add(JmsError.of(cause.responseCode()).name());
        }

        @Override
        protected void drop() {
            outcomes.add(DROPPED);
        }
    }

    /** Completes a handshake in which the broker names an epoch. */
    Socket connect(long epoch) {
        Socket socket = new Socket();
        link.accept(new JmsFields().with(JmsField.EPOCH, epoch));
        link.attach(socket);
        link.transmit();
        return socket;
    }

    Call submit(JmsOperation operation) {
        return link.submit(operation, new JmsFields());
    }

    void succeed(Socket socket, Call call) {
        respond(socket, call, ResponseCode.SUCCESS);
    }

    void respond(Socket socket, Call call, int code) {
        RemotingCommand response = call.toFrame().response(code).withBody(new JmsFields().encode());
        if (link.onResponse(socket, call, response, null)) {
            link.transmit();
        }
    }

    void push(Socket socket, JmsFields item) {
        link.onPush(
                socket,
                JmsOperation.DELIVER.request(new JmsFields().with(JmsField.ITEMS, List.of(item))));
    }

    @Override
    public long nanoTime() {
        return nowNs;
    }

    @Override
    public Call newRequest(JmsOperation operation, byte[] body, long sequence) {
        return new Call(operation, body, sequence);
    }

    @Override
    public void write(Socket socket, Call call) {
        socket.written.add(call);
    }

    @Override
    public void onPush(JmsFields item) {
        pushed.add(item);
    }

    @Override
    public void onDetached(Socket socket, String reason) {
        socket.isClosed = true;
    }

    @Override
    public void onInDoubt(WireException refusal) {
        whenInDoubt.run();
    }
}
