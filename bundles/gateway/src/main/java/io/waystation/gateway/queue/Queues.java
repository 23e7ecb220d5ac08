package io.waystation.gateway.queue;

import io.waystation.gateway.queue.Departure.Presence;
import io.waystation.gateway.session.MasterAccess;
import io.waystation.gateway.session.Sessions;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.ConsumerRequest;
import io.waystation.spi.protocol.queue.ConsumerRequest.Option;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueBranches;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueConsumer;
import io.waystation.spi.protocol.queue.QueueFigures;
import io.waystation.spi.protocol.queue.QueueListener;
import io.waystation.spi.protocol.queue.QueueLogin;
import io.waystation.spi.protocol.queue.QueueSchedule;
import io.waystation.spi.protocol.queue.QueueSender;
import io.waystation.spi.protocol.queue.QueueTransaction;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;

/** One client's connection to the queues. Confined to the thread of the client's connection. */
@SuppressWarnings("FutureReturnValueIgnored")
public final class Queues implements QueueConnection {
    /** How long a client that has gone keeps its consumers and its client id for its sends. */
    private static final long OVERDUE_MS = 5_000;

    /** How long a stopping plugin waits for the master once a client's sends are stored. */
    private static final long FAREWELL_MS = 1_000;

    private final QueueLogin login;
    private final String user;
    private final QueueListener listener;
    private final QueueContext context;
    private final Calls calls;
    private final Branches branches;
    private final Sequencer sequencer;
    private final Inbox inbox;
    private final Settlements settlements;
    private final Temporaries temporaries;
    private final CompletionStage<String> opened;
    private final CompletableFuture<Void> abandoned = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final Map<Long, Receiver> receivers = new HashMap<>();
    private String clientId = "";
    private boolean isLost;

    /** Completes with {@link #close}; null before that is called. */
    private @Nullable CompletableFuture<Void> closed;

    /** Starts to connect to the master of the home group. */
    public Queues(
            MasterAccess access, QueueLogin login, QueueListener listener, QueueContext context) {
        this.context = context;
        this.login = login;
        this.listener = listener;
        user = access.user();
        String id = idOf(user, login.connectionId());
        JmsFields connect = connecting(id).with(JmsField.REDELIVERS, login.redelivers());
        calls =
                new Calls(
                        new HomeLink(access, connect, new LinkEvents()),
                        () ->
                                new HomeLink(
                                        access,
                                        connecting(idOf(user, null)).with(JmsField.ORIGIN, id),
                                        new CourierEvents()),
                        access.caller(),
                        context,
                        login.hasVendorSyntax());
        branches = new Branches(calls);
        sequencer = new Sequencer(calls);
        inbox = new Inbox(calls);
        settlements = new Settlements(calls);
        temporaries = new Temporaries(calls, listener);
        opened =
                calls.run(
                        "login",
                        () ->
                                calls.link.opened.thenApply(
                                        response -> user + "@" + response.get(JmsField.NAME)));
    }

    private static JmsFields connecting(String id) {
        return new JmsFields()
                .with(JmsField.CONNECTION, id)
                .with(JmsField.HOLDER, ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
    }

    /** Includes the user, so that nobody can take over the connection of another. */
    private static String idOf(String user, @Nullable String connectionId) {
        if (connectionId == null) {
            return UUID.randomUUID().toString();
        }
        try {
            byte[] name =
                    (user.length() + ":" + user + connectionId).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(name));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java runtime has SHA-256", e);
        }
    }

    @Override
    public CompletionStage<String> opened() {
        return opened;
    }

    @Override
    public CompletionStage<Void> claim(String id) {
        return calls.request(
                        "claim",
                        JmsOperation.SET_CLIENT_ID,
                        () -> new JmsFields().with(JmsField.CLIENT_ID, id))
                .thenRun(() -> clientId = id);
    }

    @Override
    public CompletionStage<Void> create(QueueAddress address) {
        return calls.request("create", JmsOperation.CREATE_DESTINATION, () -> naming(address));
    }

    @Override
    public CompletionStage<Void> deleteTemporary(QueueAddress address) {
        return calls.request("delete", JmsOperation.DELETE_DESTINATION, () -> naming(address));
    }

    @Override
    public CompletionStage<Void> destroy(QueueAddress address) {
        return calls.request(
                "delete",
                JmsOperation.MANAGE,
                () ->
                        naming(address)
                                .with(JmsField.NAME, JmsCommand.DELETE_DESTINATION.name())
                                .with(JmsField.PROPERTIES, Map.of(JmsCommand.IF_UNUSED, true)));
    }

    @Override
    public CompletionStage<Void> watchTemporaries() {
        return calls.run("watch", temporaries::watch);
    }

    @Override
    public CompletionStage<Void> checkSend(QueueAddress address) {
        return calls.run(
                "check_send",
                () ->
                        CompletableFuture.allOf(
                                Send.targetsOf(address, login.hasVendorSyntax()).stream()
                                        .map(target ->
                                                calls.link.call(
                                                        JmsOperation.CHECK_SEND, naming(target)))
                                        .toArray(CompletableFuture<?>[]::new)));
    }

    @Override
    public QueueSender sender(long number) {
        long stream = Math.floorMod(number, SENDERS);
        return new SendLine(
                sequencer, calls, () -> new JmsFields().with(JmsField.STREAM, stream), false);
    }

    @Override
    public QueueSender strictSender() {
        return new SendLine(
                sequencer, calls, () -> new JmsFields().with(JmsField.STREAM, 0L), true);
    }

    @Override
    public long sendWindowBytes() {
        return calls.intake.sendWindowBytes();
    }

    @Override
    public CompletionStage<Void> finishSends() {
        CompletableFuture<Void> idle = new CompletableFuture<>();
        calls.departure.advanceTo(Presence.LEAVING);
        calls.departure.whenIdle(() -> idle.complete(null));
        return idle;
    }

    @Override
    public void reportDropped(ProtocolException refusal) {
        context.onDropped().accept(String.valueOf(refusal.getMessage()), 1);
    }

    @Override
    public QueueTransaction begin() {
        return new Transaction(calls);
    }

    @Override
    public QueueBranches branches() {
        return branches;
    }

    @Override
    public QueueSchedule schedule() {
        return new Schedule(calls, inbox);
    }

    @Override
    public QueueConsumer consume(ConsumerRequest request, QueueConsumer.Listener events) {
        Receiver receiver =
                new Receiver(
                        calls, inbox, settlements, () -> fieldsOf(request), events, this::forget);
        receivers.put(receiver.number, receiver);
        calls.outflow.addConsumers(1);
        receiver.opened()
                .exceptionally(_ -> {
                    forget(receiver.number);
                    return null;
                });
        return receiver;
    }

    private void forget(long receiver) {
        if (receivers.remove(receiver) != null) {
            calls.outflow.addConsumers(-1);
        }
    }

    private JmsFields fieldsOf(ConsumerRequest request) {
        Set<Option> options = request.options();
        return naming(request.address())
                .with(JmsField.SELECTOR, request.selector())
                .with(JmsField.NAME, request.subscription())
                .with(JmsField.VENDOR_SYNTAX, login.hasVendorSyntax())
                .with(JmsField.DURABLE, options.contains(Option.DURABLE))
                .with(JmsField.SHARED, options.contains(Option.SHARED))
                .with(JmsField.GLOBAL, options.contains(Option.GLOBAL))
                .with(JmsField.CONVERT_STRINGS, options.contains(Option.CONVERT_STRINGS))
                .with(JmsField.NO_LOCAL, options.contains(Option.NO_LOCAL))
                .with(JmsField.EXCLUSIVE, options.contains(Option.EXCLUSIVE));
    }

    @Override
    public CompletionStage<Void> settle(Outcome outcome, String reason, long... deliveryIds) {
        return calls.run("settle", () -> settlements.settle(outcome, reason, deliveryIds));
    }

    @Override
    public CompletionStage<Void> acceptUnawaited(long... deliveryIds) {
        return calls.run("settle", () -> settlements.acceptUnawaited(deliveryIds));
    }

    @Override
    public CompletionStage<Page> browse(QueueAddress queue, String selector, OptionalLong cursor) {
        return calls.run(
                "browse",
                () -> new Browsing(calls, inbox).page(Envelopes.address(queue), selector, cursor));
    }

    @Override
    public CompletionStage<List<QueueFigures>> measure(QueueAddress pattern, boolean withAge) {
        return calls.run("measure", () -> new Measuring(calls, pattern, withAge).readFrom(0));
    }

    @Override
    public CompletionStage<ConsumerRequest> findSubscription(
            String subscription, boolean isGlobal) {
        return calls.run(
                "find_subscription",
                () ->
                        calls.link
                                .call(
                                        JmsOperation.DESCRIBE_SUBSCRIPTION,
                                        naming(subscription, isGlobal))
                                .thenApply(found -> resuming(subscription, isGlobal, found)));
    }

    private static ConsumerRequest resuming(
            String subscription, boolean isGlobal, JmsFields found) {
        Set<Option> options = EnumSet.of(Option.DURABLE);
        if (isGlobal) {
            options.add(Option.GLOBAL);
        }
        if (found.is(JmsField.SHARED)) {
            options.add(Option.SHARED);
        }
        if (found.is(JmsField.NO_LOCAL)) {
            options.add(Option.NO_LOCAL);
        }
        return new ConsumerRequest(
                Envelopes.address(found.get(JmsField.DESTINATION)),
                found.get(JmsField.SELECTOR),
                subscription,
                options);
    }

    @Override
    public CompletionStage<Void> unsubscribe(String subscription, boolean isGlobal) {
        return calls.request(
                "unsubscribe", JmsOperation.UNSUBSCRIBE, () -> naming(subscription, isGlobal));
    }

    @Override
    public CompletionStage<Void> close() {
        if (closed == null) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            closed = result;
            calls.departure.whenIdle(
                    () -> calls.link.disconnect().thenRun(() -> result.complete(null)));
        }
        CompletableFuture<Void> result = closed;
        return calls.run("close", () -> result);
    }

    /** Returns whether the client has said that it is leaving, or the node has for it. */
    public boolean isLeaving() {
        return calls.departure.hasReached(Presence.LEAVING);
    }

    /** Returns whether {@link #close} has completed. */
    public boolean isClosed() {
        return closed != null && closed.isDone();
    }

    /** Returns whether the link to the master has been given up. */
    public boolean isLost() {
        return isLost;
    }

    /** Notes that the client hears nothing more, although its frames may still be read. */
    public void noteGone() {
        if (!calls.departure.isAbandoned()) {
            calls.departure.advanceTo(Presence.GONE);
            inbox.clear();
            calls.link.after(OVERDUE_MS, this::releaseIfBlocked);
        }
    }

    /**
     * Ends the connection without waiting for its blocked sends, which continue on the courier. Its
     * own subscription or its unacknowledged messages may be what they wait for.
     */
    private void releaseIfBlocked() {
        calls.departure.advanceTo(Presence.OVERDUE);
        if (sequencer.hasBlockedSend()) {
            calls.link.disconnect();
        } else if (calls.link.isUsable()) {
            calls.link.after(OVERDUE_MS / 5, this::releaseIfBlocked);
        }
    }

    /**
     * Ends the connection because its socket has closed. Completes when the client's sends are
     * stored, which takes as long as they wait for room.
     */
    public CompletionStage<Void> abandon() {
        noteGone();
        abandoned.complete(null);
        calls.departure.whenIdle(() -> {
            if (login.connectionId() == null) {
                // Nobody can take over, so the master need not wait before it redelivers.
                close();
            } else if (closed == null && calls.link.isUsable()) {
                calls.link.end();
            }
        });
        calls.link
                .ended
                .thenCompose(_ -> sequencer.whenSendsEnd())
                .thenCompose(_ -> calls.courier.dismiss())
                .thenRun(() -> finished.complete(null));
        return finished;
    }

    /**
     * Stores the sends that wait, whatever their limits are, and gives the rest up after a time.
     */
    public void stop(long limitMs) {
        calls.departure.advanceTo(Presence.LEAVING);
        calls.noteStopping();
        calls.link.after(limitMs, this::giveUp);
        // Without sends, a master that does not respond must not delay the stop.
        abandoned
                .thenCompose(_ -> sequencer.whenSendsEnd())
                .thenRun(() -> calls.link.after(FAREWELL_MS, this::giveUp));
    }

    private void giveUp() {
        long sends = sequencer.countUnheard();
        if (finished.complete(null) && sends > 0) {
            context.onDropped().accept("The node or its plugin stopped", sends);
        }
    }

    /** Describes the client for the list of connections. */
    public Sessions.Summary summarize() {
        return new Sessions.Summary(clientId, user, List.of());
    }

    private static JmsFields naming(QueueAddress address) {
        return new JmsFields().with(JmsField.DESTINATION, Envelopes.address(address));
    }

    private static JmsFields naming(String subscription, boolean isGlobal) {
        return new JmsFields().with(JmsField.NAME, subscription).with(JmsField.GLOBAL, isGlobal);
    }

    private class CourierEvents implements HomeLink.Events {
        @Override
        public void onHeartbeat(HomeLink link, CompletableFuture<?> response) {
            sequencer.blockIfPassedBy(link, response);
        }
    }

    private final class LinkEvents extends CourierEvents {
        @Override
        public void onConnected() {
            receivers.values().forEach(Receiver::onConnected);
            temporaries.onConnected();
        }

        @Override
        public void onPush(JmsFields item) {
            Long number = item.find(JmsField.CONSUMER);
            Receiver receiver = receivers.get(number);
            if (number == null) {
                temporaries.onPush(item);
            } else if (receiver != null) {
                receiver.onPush(item);
            }
        }

        @Override
        public void onLost(String reason) {
            isLost = true;
            if (!calls.departure.isAbandoned()) {
                listener.onLost(reason);
            }
        }
    }
}
