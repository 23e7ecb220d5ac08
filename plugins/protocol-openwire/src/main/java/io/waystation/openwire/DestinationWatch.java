package io.waystation.openwire;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;
import io.waystation.spi.protocol.queue.QueueFigures;

import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageAck;
import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A consumer of the advisory topics for destinations, as {@code DestinationSource} opens it. It
 * lists the user's destinations repeatedly and announces the differences, which also covers a
 * failover and a change of his rights.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class DestinationWatch implements Reader {
    private static final Map<String, Kind> TOPICS =
            Map.of(
                    "ActiveMQ.Advisory.Queue", Kind.QUEUE,
                    "ActiveMQ.Advisory.Topic", Kind.TOPIC,
                    "ActiveMQ.Advisory.TempQueue", Kind.TEMPORARY_QUEUE,
                    "ActiveMQ.Advisory.TempTopic", Kind.TEMPORARY_TOPIC);
    private static final int ADVISORIES_PER_WRITE = 500;
    private static final long PAUSE_MS_MIN = 1_000;
    private static final long PAUSE_MS_MAX = 15_000;

    /** The pause is this multiple of a listing's duration, so that a busy master is asked less. */
    private static final int PAUSE_FACTOR = 50;

    private static final List<Long> WAKE_DELAYS_MS = List.of(200L, 5_000L);

    private final Client client;
    private final ConsumerInfo info;
    private final List<Kind> kinds;
    private final CompletionStage<Void> opened;
    private Set<QueueAddress> known = Set.of();
    private boolean isClosed;

    DestinationWatch(Client client, ConsumerInfo info) {
        if (info.isDurable()
                || info.getPrefetchSize() == 0
                || !Objects.requireNonNullElse(info.getSelector(), "").isBlank()) {
            throw new ProtocolException(
                    ProtocolException.Reason.UNSUPPORTED,
                    "A consumer of an advisory topic cannot be durable, have a selector or have a"
                            + " prefetch of 0");
        }
        this.client = client;
        this.info = info;
        kinds = namesOf(info).stream().map(TOPICS::get).distinct().toList();
        opened = update().thenRun(this::wakeSession);
    }

    static boolean isFor(ConsumerInfo info) {
        return info.getDestination() != null
                && info.getDestination().isTopic()
                && info.getDestination().getPhysicalName() != null
                && TOPICS.keySet().containsAll(namesOf(info));
    }

    /** The client writes a prefix before the parts of a list that it has built itself. */
    private static List<String> namesOf(ConsumerInfo info) {
        return Arrays.stream(info.getDestination().getPhysicalName().split(",", TOPICS.size()))
                .map(name -> name.strip().replace("topic://", ""))
                .toList();
    }

    @Override
    public CompletionStage<Void> opened() {
        return opened;
    }

    @Override
    public @Nullable QueueAddress consumed() {
        return null;
    }

    @Override
    public CompletionStage<Void> acknowledge(MessageAck ack, @Nullable Work work) {
        return Client.DONE;
    }

    @Override
    public void pull(long timeoutMs) {}

    @Override
    public void setPrefetch(int messages) {}

    @Override
    public CompletionStage<Void> close(long lastSeenId) {
        isClosed = true;
        return Client.DONE;
    }

    /**
     * {@code DestinationSource} stops and starts its session for each of its listeners. Advisories
     * that arrive meanwhile can stay in the client until the session gets another message.
     */
    private void wakeSession() {
        for (long delayMs : WAKE_DELAYS_MS) {
            client.outgoing()
                    .schedule(delayMs, () -> whenWritable(() -> client.announcements().wake(info)));
        }
    }

    private CompletionStage<Void> update() {
        long startNs = System.nanoTime();
        Set<QueueAddress> existing = new LinkedHashSet<>();
        CompletionStage<Void> listed = Client.DONE;
        for (Kind kind : kinds) {
            listed =
                    listed.thenCompose(_ ->
                                    client.queues().measure(new QueueAddress(kind, ">"), false))
                            .thenAccept(all ->
                                    all.stream().map(QueueFigures::address).forEach(existing::add));
        }
        return listed.thenRun(() -> {
            if (!isClosed) {
                long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
                Deque<QueueAddress> changed = new ArrayDeque<>();
                known.stream().filter(each -> !existing.contains(each)).forEach(changed::add);
                existing.stream().filter(each -> !known.contains(each)).forEach(changed::add);
                known = existing;
                announce(changed, Math.clamp(PAUSE_FACTOR * tookMs, PAUSE_MS_MIN, PAUSE_MS_MAX));
            }
        });
    }

    /** Writes as fast as the client reads, and then waits for the next update. */
    private void announce(Deque<QueueAddress> changed, long pauseMs) {
        for (int i = 0; i < ADVISORIES_PER_WRITE && !changed.isEmpty(); i++) {
            QueueAddress address = changed.remove();
            client.announcements().announce(info, address, known.contains(address));
        }
        if (changed.isEmpty()) {
            client.outgoing()
                    .schedule(pauseMs, () -> whenWritable(() -> client.reportFailureOf(update())));
        } else {
            whenWritable(() -> announce(changed, pauseMs));
        }
    }

    /** Drops the action once the consumer or the socket has closed. */
    private void whenWritable(Runnable action) {
        client.outgoing()
                .whenWritable(() -> {
                    if (!isClosed) {
                        action.run();
                    }
                });
    }
}
