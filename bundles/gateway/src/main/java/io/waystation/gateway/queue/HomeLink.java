package io.waystation.gateway.queue;

import io.netty.channel.EventLoop;
import io.waystation.gateway.session.MasterAccess;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WireException;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.QueuedRequest;
import io.waystation.wire.jms.ResumableLink;
import io.waystation.wire.net.CallException;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The request channel to the home group's master. It drives a {@link ResumableLink} on the
 * connection's event loop, so that each request takes effect once, and follows a new master.
 */
@SuppressWarnings({"FutureReturnValueIgnored", "ReferenceEquality"})
final class HomeLink {
    private static final long TICK_MS = 250;
    private static final long RETRY_MS = 50;
    private static final long HEARTBEAT_MS = 2_000;

    /** After this silence, the master gives the connection up, and the link the master. */
    private static final long SILENCE_MS = 10_000;

    private static final long LOGIN_MS = 3_000;
    private static final long OUTAGE_MS = 30_000;

    /** Completes with the response to the first {@code CONNECT}. */
    final CompletableFuture<JmsFields> opened = new CompletableFuture<>();

    /** Completes when the link has closed its socket for good. */
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final MasterAccess access;
    private final EventLoop loop;
    private final JmsFields connect;
    private final Events events;
    private final ResumableLink<RemotingChannel, QueuedRequest> state =
            new ResumableLink<>(new Driver());

    /** Identifies the current attempt to connect. */
    private long attempt;

    private @Nullable String master;

    /** The socket of the current attempt, also before its {@code CONNECT} is answered. */
    private @Nullable RemotingChannel socket;

    private String problem = "no master is known";

    interface Events {
        /** Called for each new socket, on which no consumer has credit. */
        default void onConnected() {}

        default void onPush(JmsFields item) {}

        default void onHeartbeat(HomeLink link, CompletableFuture<?> response) {}

        default void onLost(String reason) {}
    }

    /** Starts to connect, with the fields that every {@code CONNECT} has. */
    HomeLink(MasterAccess access, JmsFields connect, Events events) {
        this.access = access;
        this.connect = connect.with(JmsField.TIMEOUT_MS, SILENCE_MS);
        this.events = events;
        loop = access.caller().loop();
        loop.execute(this::tick);
    }

    /** Queues a request. One that is bound to its socket never completes if that is lost. */
    CompletableFuture<JmsFields> call(JmsOperation operation, JmsFields fields) {
        return state.submit(operation, fields).response();
    }

    /**
     * Runs an action before the next call, or else once the thread has handled what it has read.
     */
    void defer(Runnable action) {
        state.defer(action);
        loop.execute(state::submitDeferred);
    }

    /** Runs an action after a pause, unless the thread is ending. */
    void after(long delayMs, Runnable action) {
        if (!loop.isShuttingDown()) {
            loop.schedule(action, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    boolean isConnected() {
        return state.isConnected();
    }

    /** Returns whether the link still takes requests. */
    boolean isUsable() {
        return state.refusal() == null;
    }

    /** Ends the connection at the master, after the earlier requests. */
    CompletableFuture<Void> disconnect() {
        call(JmsOperation.DISCONNECT, new JmsFields()).whenComplete((_, _) -> end());
        state.refuse(reconnect());
        return ended;
    }

    /**
     * Closes the socket for good. Unanswered and later requests fail with {@code RECONNECT}, so
     * that sends can be repeated on another link. The client must not hear of that.
     */
    void end() {
        end(reconnect());
    }

    private void end(WireException cause) {
        state.end(cause);
        detach("the connection has ended");
        ended.complete(null);
    }

    private static WireException reconnect() {
        return JmsError.RECONNECT.exception("The connection to the master has ended");
    }

    private void tick() {
        if (ended.isDone()) {
            return;
        }
        long silenceMs = state.silenceMs();
        String current = access.masterOf(JmsProtocol.HOME_TOPIC);
        if (silenceMs > (state.wasAccepted() ? OUTAGE_MS : LOGIN_MS)) {
            lose(
                    "the master of the JMS home group was not reached for "
                            + silenceMs
                            + " ms: "
                            + problem);
            return;
        }
        // A frozen or partitioned master does not close its connections.
        if (master != null && current != null && !current.equals(master)) {
            detach("another node is master");
        } else if (isConnected() && silenceMs > SILENCE_MS) {
            detach("the master does not respond");
        }
        if (master == null && current != null) {
            open(current);
        } else {
            state.heartbeatIfDue(HEARTBEAT_MS)
                    .ifPresent(heartbeat -> events.onHeartbeat(this, heartbeat.response()));
        }
        after(isConnected() ? TICK_MS : RETRY_MS, this::tick);
    }

    private void open(String address) {
        master = address;
        long own = ++attempt;
        access.connect(address, state::onPush)
                .whenComplete((channel, failure) -> {
                    if (own != attempt) {
                        if (channel != null) {
                            channel.close();
                        }
                    } else if (failure != null) {
                        detach(String.valueOf(failure.getMessage()));
                    } else {
                        socket = channel;
                        handshake(channel);
                    }
                });
    }

    private void handshake(RemotingChannel channel) {
        RemotingCommand request = JmsOperation.CONNECT.request(state.resume(connect));
        if (!access.zone().isEmpty()) {
            request.add(RouteRequestHeader.ZONE_NAME, access.zone());
        }
        channel.call(access.introduce(request), SILENCE_MS)
                .thenApply(response -> JmsFields.decode(JmsError.takeBodyOf(response)))
                .whenComplete((response, failure) -> {
                    if (channel != socket) {
                        return;
                    }
                    if (failure == null) {
                        attach(channel, response);
                    } else {
                        refused(failure.getCause());
                    }
                });
    }

    private void refused(@Nullable Throwable cause) {
        String message = cause == null ? "" : String.valueOf(cause.getMessage());
        JmsError error = errorOf(cause);
        if (error == JmsError.CONNECTION_UNKNOWN) {
            lose(message);
        } else if (error == JmsError.RECONNECT || state.wasAccepted()) {
            // A restarted master may not have loaded its users or its feature level yet.
            detach(message);
        } else {
            opened.completeExceptionally(error.exception(message));
            end(error == JmsError.LIMIT_EXCEEDED ? reconnect() : error.exception(message));
        }
    }

    private void attach(RemotingChannel channel, JmsFields response) {
        if (state.accept(response)) {
            lose("the master has discarded the state of the connection");
            return;
        }
        state.attach(channel);
        channel.onClose(() -> state.detach(channel, "the master has closed the socket"));
        state.transmit();
        opened.complete(response);
        events.onConnected();
    }

    /** Ends the current attempt, however far it has got. */
    private void detach(String reason) {
        RemotingChannel channel = socket;
        problem = reason;
        attempt++;
        master = null;
        socket = null;
        if (channel != null) {
            state.detach(channel, reason);
            channel.close();
        }
    }

    private void lose(String reason) {
        // The client's socket closes first, so that it hears of no refusal that may be wrong.
        state.refuse(reconnect());
        events.onLost(reason);
        end();
    }

    /** Returns the master's error, or {@code RECONNECT} if it has not responded. */
    private static JmsError errorOf(@Nullable Throwable failure) {
        return failure instanceof WireException denial && !(failure instanceof CallException)
                ? JmsError.of(denial.responseCode())
                : JmsError.RECONNECT;
    }

    private final class Driver implements ResumableLink.Driver<RemotingChannel, QueuedRequest> {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public QueuedRequest newRequest(JmsOperation operation, byte[] body, long sequence) {
            return new QueuedRequest(operation, body, sequence);
        }

        @Override
        public void write(RemotingChannel channel, QueuedRequest call) {
            channel.call(call.toFrame(), ResumableLink.REQUEST_TIMEOUT_MS)
                    .whenComplete((response, failure) -> {
                        if (state.onResponse(channel, call, response, failure)) {
                            state.transmit();
                        }
                    });
        }

        @Override
        public void onPush(JmsFields item) {
            events.onPush(item);
        }

        @Override
        public void onDetached(RemotingChannel channel, String reason) {
            detach(reason);
        }

        @Override
        public void onInDoubt(WireException refusal) {
            lose("a repeated request was refused: " + refusal.getMessage());
        }
    }
}
