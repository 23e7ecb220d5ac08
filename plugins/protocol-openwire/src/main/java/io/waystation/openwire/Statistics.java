package io.waystation.openwire;

import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueFigures;
import io.waystation.spi.protocol.queue.QueueMessage;

import org.apache.activemq.advisory.AdvisorySupport;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.ToLongFunction;

/**
 * Answers one request to the destinations of ActiveMQ's statistics plugin. The replies omit the
 * figures that Waystation does not have, so that reading one fails instead of giving 0.
 */
final class Statistics {
    private static final String BROKER = "ActiveMQ.Statistics.Broker";
    private static final String RESET = BROKER + ".Reset";
    private static final String DESTINATION = "ActiveMQ.Statistics.Destination";
    private static final String END_OF_LIST = DESTINATION + ".List.End.With.Null";
    private static final String WITH_TIMESTAMP = DESTINATION + ".Include.First.Message.Timestamp";

    /** As in ActiveMQ, whose scheduler has a store of its own, the size omits scheduled ones. */
    private static final Map<String, ToLongFunction<QueueFigures>> COUNTS =
            Map.of(
                    "size", each -> each.ready() + each.held(),
                    "inflightCount", QueueFigures::held,
                    "scheduledCount", QueueFigures::scheduled,
                    "consumerCount", QueueFigures::consumers,
                    "enqueueCount", QueueFigures::enqueued,
                    "dequeueCount", QueueFigures::dequeued,
                    "expiredCount", QueueFigures::expired);

    private final QueueConnection queues;
    private final QueueMessage request;
    private final Replies replies;
    private final String brokerId;
    private final Map<QueueAddress, QueueFigures> found = new LinkedHashMap<>();

    private Statistics(
            QueueConnection queues, QueueMessage request, Replies replies, String brokerId) {
        this.queues = queues;
        this.request = request;
        this.replies = replies;
        this.brokerId = brokerId;
    }

    static boolean isDestination(String name) {
        return name.startsWith(DESTINATION) || name.startsWith(BROKER);
    }

    static CompletionStage<Void> answer(
            QueueConnection queues, QueueMessage request, Replies replies) {
        replies.require();
        return queues.opened()
                .thenApply(brokerId -> new Statistics(queues, request, replies, brokerId))
                .thenCompose(
                        request.destination().name().startsWith(BROKER)
                                ? Statistics::describeBroker
                                : Statistics::describeDestinations);
    }

    private CompletionStage<Void> describeBroker() {
        if (has(RESET)) {
            throw new ProtocolException(
                    ProtocolException.Reason.UNSUPPORTED, "The statistics cannot be reset");
        }
        return measure(
                        List.of(
                                new QueueAddress(Kind.QUEUE, ">"),
                                new QueueAddress(Kind.TOPIC, ">")))
                .thenCompose(_ -> replies.send(List.of(replyOf(sumsOf(found.values())))));
    }

    /** The name follows the prefix with or without a dot, and may contain the end marker. */
    private CompletionStage<Void> describeDestinations() {
        String rest = request.destination().name().substring(DESTINATION.length());
        String name = rest.substring(rest.startsWith(".") ? 1 : 0).replace(END_OF_LIST, "");
        boolean marksEnd = rest.contains(END_OF_LIST) || has(END_OF_LIST);
        return measure(DestinationName.parse(name, request.destination().kind()).parts())
                .thenCompose(_ -> sendEach(found.values().iterator()))
                .thenCompose(_ -> replies.send(marksEnd ? List.of(replyOf(Map.of())) : List.of()));
    }

    /** Builds the replies as they are stored, because a pattern may match very many. */
    private CompletionStage<Void> sendEach(Iterator<QueueFigures> remaining) {
        List<QueueMessage> part = new ArrayList<>();
        while (remaining.hasNext() && part.size() < Replies.MESSAGES_PER_SEND) {
            part.add(describe(remaining.next()));
        }
        return part.isEmpty()
                ? Client.DONE
                : replies.send(part).thenCompose(_ -> sendEach(remaining));
    }

    private CompletionStage<Void> measure(List<QueueAddress> patterns) {
        CompletionStage<Void> measured = Client.DONE;
        for (QueueAddress pattern : patterns) {
            measured =
                    measured.thenCompose(_ -> queues.measure(pattern, has(WITH_TIMESTAMP)))
                            .thenAccept(
                                    all -> all.forEach(each -> found.put(each.address(), each)));
        }
        return measured;
    }

    private QueueMessage describe(QueueFigures figures) {
        Map<String, @Nullable Object> entries = sumsOf(List.of(figures));
        QueueAddress address = figures.address();
        entries.put("destinationName", DestinationName.prefixOf(address.kind()) + address.name());
        if (has(WITH_TIMESTAMP) && figures.ready() + figures.held() > 0) {
            long nowMs = System.currentTimeMillis();
            figures.oldestAgeMs()
                    .ifPresent(ageMs -> entries.put("firstMessageTimestamp", nowMs - ageMs));
        }
        return replyOf(entries);
    }

    private Map<String, @Nullable Object> sumsOf(Collection<QueueFigures> all) {
        Map<String, @Nullable Object> entries = new LinkedHashMap<>();
        entries.put("brokerName", OpenWireConnection.BROKER_NAME);
        entries.put("brokerId", brokerId);
        COUNTS.forEach((key, count) -> entries.put(key, all.stream().mapToLong(count).sum()));
        return entries;
    }

    private QueueMessage replyOf(Map<String, @Nullable Object> entries) {
        return replies.newMessage(new QueueBody.Entries(entries))
                .type(AdvisorySupport.ADIVSORY_MESSAGE_TYPE)
                .build();
    }

    private boolean has(String property) {
        return request.properties().containsKey(property);
    }
}
