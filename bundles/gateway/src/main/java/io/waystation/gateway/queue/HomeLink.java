package io.waystation.gateway.queue;

import io.netty.channel.EventLoop;
import io.waystation.gateway.session.MasterAccess;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.QueuedRequest;
import io.waystation.wire.jms.RequestQueue;
import io.waystation.wire.net.CallException;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The request channel to the home group's master. It follows a new master and repeats its
 * unanswered requests, so that each takes effect once; {@code io.waystation.wire.jms} describes the
 * protocol.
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

    /** Long, because heartbeats detect a dead master earlier. */
    private static final long REQUEST_TIMEOUT_MS = 300_000;

    /** Completes with the response to the first {@code CONNECT}. */
    final CompletableFuture<JmsFields> opened = new CompletableFuture<>();

    /** Completes when the link has closed its socket for good. */
    final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final MasterAccess access;
    private final EventLoop loop;
    private final JmsFields connect;
    private final Events events;
    private final RequestQueue<Call> requests = new RequestQueue<>(Call::new);

    /**
     * Identifies the current attempt to connect, whose socket is {@link #socket} once it is ready.
     */
    private long attempt;

    private @Nullable String master;
    private @Nullable RemotingChannel opening;
    private @Nullable RemotingChannel socket;
    private @Nullable Runnable deferred;
    private long epoch;
    private long lastDeliveryId;
    private long heardNs = System.nanoTime();
    private long heartbeatNs = heardNs;
    private String problem = "no master is known";
    private boolean isRewinding;

    /** Why the link takes no further request; null while it does. */
    private @Nullable WireException refusal;

    interface Events {
        /** Called for each new socket, on which no consumer has credit. */
        default void onConnected() {}

        default void onPush(JmsFields item) {}

        default void onHeartbeat(HomeLink link, CompletableFuture<?> response) {}

        default void onLost(String reason) {}
    }

    private final class Call extends QueuedRequest {
        final CompletableFuture<JmsFields> response = new CompletableFuture<>();
        boolean hasFailed;

        Call(JmsOperation operation, byte[] body, long sequence) {
            super(operation, body, sequence);
        }

        @Override
        public void complete(JmsFields fields) {
            if (!isRewinding) {
                response.complete(fields);
            }
        }

        @Override
        public void fail(WireException cause) {
            hasFailed = true;
            response.completeExceptionally(cause);
        }

        @Override
        public boolean hasFailed() {
            return hasFailed;
        }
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
        runDeferred();
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        Call call = requests.add(operation, fields);
        transmit();
        return call.response;
    }

    /**
     * Runs an action before the next call, or else once the thread has handled what it has read.
     */
    void defer(Runnable action) {
        runDeferred();
        deferred = action;
        loop.execute(this::runDeferred);
    }

    private void runDeferred() {
        Runnable due = deferred;
        deferred = null;
        if (due != null) {
            due.run();
        }
    }

    /** Runs an action after a pause, unless the thread is ending. */
    void after(long delayMs, Runnable action) {
        if (!loop.isShuttingDown()) {
            loop.schedule(action, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    boolean isConnected() {
        return socket != null;
    }

    /** Returns whether the link still takes requests. */
    boolean isUsable() {
        return refusal == null;
    }

    /** Ends the connection at the master, after the earlier requests. */
    CompletableFuture<Void> disconnect() {
        call(JmsOperation.DISCONNECT, new JmsFields()).whenComplete((_, _) -> end());
        refusal = Objects.requireNonNullElse(refusal, reconnect());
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
        refusal = cause;
        detach("the connection has ended");
        requests.removeAll().forEach(call -> call.fail(cause));
        ended.complete(null);
    }

    private static WireException reconnect() {
        return JmsError.RECONNECT.exception("The connection to the master has ended");
    }

    private void tick() {
        if (ended.isDone()) {
            return;
        }
        long nowNs = System.nanoTime();
        long silenceMs = TimeUnit.NANOSECONDS.toMillis(nowNs - heardNs);
        String current = access.masterOf(JmsProtocol.HOME_TOPIC);
        if (silenceMs > (epoch == 0 ? LOGIN_MS : OUTAGE_MS)) {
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
        } else if (socket != null && silenceMs > SILENCE_MS) {
            detach("the master does not respond");
        }
        if (master == null && current != null) {
            open(current);
        } else if (socket != null
                && nowNs - heartbeatNs > TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_MS)) {
            heartbeatNs = nowNs;
            events.onHeartbeat(this, call(JmsOperation.HEARTBEAT, new JmsFields()));
        }
        after(socket == null ? RETRY_MS : TICK_MS, this::tick);
    }

    private void open(String address) {
        master = address;
        long own = ++attempt;
        access.connect(address, this::onPush)
                .whenComplete((channel, failure) -> {
                    if (own != attempt) {
                        if (channel != null) {
                            channel.close();
                        }
                    } else if (failure != null) {
                        detach(String.valueOf(failure.getMessage()));
                    } else {
                        opening = channel;
                        handshake(channel);
                    }
                });
    }

    private void handshake(RemotingChannel channel) {
        long confirmed = requests.confirmedSequence();
        connect.with(JmsField.ATTEMPT, attempt)
                .with(JmsField.EPOCH, epoch == 0 ? null : epoch)
                .with(JmsField.LAST_DELIVERY, lastDeliveryId)
                .with(JmsField.SEQUENCE, confirmed == 0 ? null : confirmed);
        RemotingCommand request = JmsOperation.CONNECT.request(connect);
        if (!access.zone().isEmpty()) {
            request.add(RouteRequestHeader.ZONE_NAME, access.zone());
        }
        channel.call(access.introduce(request), SILENCE_MS)
                .thenApply(HomeLink::decode)
                .whenComplete((response, failure) -> {
                    if (channel != opening) {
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
        } else if (error == JmsError.RECONNECT || epoch != 0) {
            // A restarted master may not have loaded its users or its feature level yet.
            detach(message);
        } else {
            opened.completeExceptionally(error.exception(message));
            end(error == JmsError.LIMIT_EXCEEDED ? reconnect() : error.exception(message));
        }
    }

    private void attach(RemotingChannel channel, JmsFields response) {
        if (epoch != 0 && epoch != response.get(JmsField.EPOCH)) {
            lose("the master has discarded the state of the connection");
            return;
        }
        epoch = response.get(JmsField.EPOCH);
        socket = channel;
        heardNs = System.nanoTime();
        channel.onClose(() -> detachIfCurrent(channel, "the master has closed the socket"));
        transmit();
        opened.complete(response);
        events.onConnected();
    }

    private void transmit() {
        while (socket != null && requests.canSend()) {
            RemotingChannel channel = socket;
            Call call = requests.takeNext();
            channel.call(call.toFrame(), REQUEST_TIMEOUT_MS)
                    .thenApply(HomeLink::decode)
                    .whenComplete((response, failure) -> {
                        if (channel == socket) {
                            onResponse(call, response, failure == null ? null : failure.getCause());
                        }
                    });
        }
    }

    private void onResponse(Call call, @Nullable JmsFields response, @Nullable Throwable failure) {
        if (response == null && errorOf(failure) == JmsError.RECONNECT) {
            detach(failure == null ? "" : String.valueOf(failure.getMessage()));
            return;
        }
        if (failure instanceof WireException denial && call.isInDoubtAfter(denial)) {
            lose("a repeated request was refused: " + denial.getMessage());
            return;
        }
        heardNs = System.nanoTime();
        call.hasFailed = response == null;
        requests.answered(call);
        if (failure instanceof WireException denial) {
            call.fail(denial);
        } else {
            call.complete(Objects.requireNonNull(response));
        }
        transmit();
    }

    private void onPush(RemotingChannel channel, RemotingCommand request) {
        if (channel != socket || request.code() != JmsOperation.DELIVER.code()) {
            return;
        }
        heardNs = System.nanoTime();
        for (JmsFields item :
                JmsFields.decodeFrom(request.body().nioBuffer()).get(JmsField.ITEMS)) {
            lastDeliveryId = item.get(JmsField.DELIVERY_ID, lastDeliveryId);
            events.onPush(item);
        }
    }

    private void detachIfCurrent(RemotingChannel channel, String reason) {
        if (channel == socket) {
            detach(reason);
        }
    }

    private void detach(String reason) {
        RemotingChannel channel = opening;
        problem = reason;
        attempt++;
        master = null;
        opening = null;
        socket = null;
        isRewinding = true;
        requests.rewind();
        isRewinding = false;
        if (channel != null) {
            channel.close();
        }
    }

    private void lose(String reason) {
        // The client's socket closes first, so that it hears of no refusal that may be wrong.
        refusal = reconnect();
        events.onLost(reason);
        end();
    }

    /** Returns the master's error, or {@code RECONNECT} if it has not responded. */
    private static JmsError errorOf(@Nullable Throwable failure) {
        return failure instanceof WireException denial && !(failure instanceof CallException)
                ? JmsError.of(denial.responseCode())
                : JmsError.RECONNECT;
    }

    private static JmsFields decode(RemotingCommand response) {
        try {
            if (response.code() != ResponseCode.SUCCESS) {
                throw new WireException(
                        response.code(),
                        Objects.requireNonNullElse(
                                response.remark(), ResponseCode.describe(response.code())));
            }
            return JmsFields.decode(response.bodyBytes());
        } finally {
            response.release();
        }
    }
}
