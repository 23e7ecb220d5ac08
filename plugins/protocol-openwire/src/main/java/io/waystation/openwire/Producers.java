package io.waystation.openwire;

import io.waystation.openwire.message.Addresses;
import io.waystation.openwire.message.Messages;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueSender;

import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageId;
import org.apache.activemq.command.ProducerAck;
import org.apache.activemq.command.ProducerId;
import org.apache.activemq.command.ProducerInfo;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A client's producers. Each session sends in its own order, so that a full destination does not
 * hold back the others.
 */
final class Producers {
    private static final int PRODUCERS_MAX = 20_000;

    private final Client client;
    private final Management management;
    private final Map<Long, Line> bySession = new HashMap<>();

    /**
     * The lines of closed sessions whose asynchronous sends are unconfirmed. A program that opens a
     * session for each send continues on them, and so keeps its order while a destination is full.
     */
    private final Map<ActiveMQDestination, Line> orphans = new HashMap<>();

    /** Orders the commands that belong to no session that sends. It is never blocked. */
    private final QueueSender common;

    /** The producers that wait for a {@link ProducerAck} when their window is full. */
    private final Map<ProducerId, ProducerInfo> windowed = new HashMap<>();

    private static final class Line {
        final QueueSender sender;
        final ActiveMQDestination firstDestination;
        int unconfirmed;

        Line(QueueSender sender, ActiveMQDestination firstDestination) {
            this.sender = sender;
            this.firstDestination = firstDestination;
        }
    }

    Producers(Client client) {
        this.client = client;
        common = client.queues().sender(0);
        management = new Management(client.queues());
    }

    /** Completes when all sends are stored or answered, for a client that is leaving. */
    CompletionStage<Void> finish() {
        return client.queues().finishSends().thenCompose(_ -> management.whenIdle());
    }

    /** Returns the sender whose earlier sends a command of a session must follow. */
    QueueSender orderOf(@Nullable Long session) {
        Line line = bySession.get(session);
        return line == null ? common : line.sender;
    }

    CompletionStage<Void> add(ProducerInfo info) {
        List<QueueAddress> targets =
                info.getDestination() == null || Management.isDestination(info.getDestination())
                        ? List.of()
                        : Addresses.targetsOf(info.getDestination());
        if (info.getWindowSize() > 0) {
            Client.checkRoom(windowed, PRODUCERS_MAX, "producers with a window");
            windowed.put(info.getProducerId(), info);
        }
        return CompletableFuture.allOf(
                targets.stream()
                        .map(target -> client.queues().checkSend(target).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }

    void remove(ProducerId id) {
        windowed.remove(id);
    }

    void removeSession(long session) {
        Line line = bySession.remove(session);
        if (line != null && line.unconfirmed > 0) {
            orphans.putIfAbsent(line.firstDestination, line);
        }
        windowed.keySet().removeIf(producer -> producer.getSessionId() == session);
    }

    CompletionStage<Void> send(Message message, @Nullable Work work) {
        ProducerId producer = message.getProducerId();
        if (producer == null || message.isResponseRequired() || !windowed.containsKey(producer)) {
            return store(message, work);
        }
        ProducerAck ack = new ProducerAck(producer, message.getSize());
        return Client.DONE
                .thenCompose(_ -> store(message, work))
                .whenComplete((_, _) -> client.outgoing().write(ack));
    }

    private CompletionStage<Void> store(Message message, @Nullable Work work) {
        if (Management.isDestination(message.getDestination())) {
            ProducerId producer = message.getProducerId();
            return orderOf(producer == null ? null : producer.getSessionId())
                    .call(null, message.getSize(), () -> management.answer(message));
        }
        List<QueueMessage> copies = Messages.decode(message);
        if (work != null) {
            return work.transaction.send(copies);
        }
        Line line = lineOf(message);
        if (message.isResponseRequired()) {
            return line.sender.send(copies, tokenOf(message));
        }
        line.unconfirmed++;
        return line.sender
                .sendOrWait(copies, () -> true)
                .whenComplete((_, _) -> {
                    if (--line.unconfirmed == 0) {
                        orphans.remove(line.firstDestination, line);
                    }
                });
    }

    private Line lineOf(Message message) {
        long session = message.getProducerId() == null ? 0 : message.getProducerId().getSessionId();
        Line line = bySession.get(session);
        if (line == null) {
            Client.checkRoom(bySession, QueueConnection.SENDERS, "sessions that send");
            // A token needs the sender with its session's number.
            line = message.isResponseRequired() ? null : orphans.get(message.getDestination());
            line =
                    line != null
                            ? line
                            : new Line(client.queues().sender(session), message.getDestination());
            bySession.put(session, line);
        }
        return line;
    }

    /**
     * A {@code failover:} client replays a send whose response it has not received. The connection
     * is the same, so its id is left out.
     */
    private static @Nullable String tokenOf(Message message) {
        MessageId id = message.getMessageId();
        if (id == null || id.getProducerId() == null) {
            return null;
        }
        return id.getProducerId().getSessionId()
                + ":"
                + id.getProducerId().getValue()
                + ":"
                + id.getProducerSequenceId();
    }
}
