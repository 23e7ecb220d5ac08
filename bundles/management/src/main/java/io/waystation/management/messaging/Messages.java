package io.waystation.management.messaging;

import io.waystation.client.Failure;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.WaystationException;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.connect.Cluster;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.Names;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Messages of the cluster, for one operator. Any thread. */
public final class Messages {

    public static final Action SEND_MESSAGE = Action.of("SEND_MESSAGE", Role.OPERATOR);
    public static final Action RESEND_MESSAGE = Action.of("RESEND_MESSAGE", Role.OPERATOR);

    public static final Action SEE_MESSAGES = Action.of("SEE_MESSAGES", Role.VIEWER);

    /** How many one search gives at most. */
    public static final int FOUND_MAX = 64;

    /** Queues: an answer of each can be some MiB. */
    private static final int READ_AT_ONCE = 8;

    private static final String GROUP = "waystation-console";
    private static final String SENDER = "waystation-console";

    private final ActionContext context;
    private final Cluster cluster;

    public Messages(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** By the id that its sender gave it; more than one if it was sent again. */
    public List<FoundMessage> byId(String topic, String id) {
        return found(() -> cluster.admin().messagesById(topic, id));
    }

    /** The newest with that key. */
    public List<FoundMessage> byKey(String topic, String key) {
        return found(() -> cluster.admin().messagesByKey(topic, key, FOUND_MAX));
    }

    /** The first that were stored at or after a time, the oldest first. */
    public List<FoundMessage> since(String topic, long timeMs) {
        return found(
                () -> {
                    Puller puller = cluster.client().puller(GROUP);
                    return puller.queues(topic).stream()
                            .gather(
                                    Gatherers.mapConcurrent(
                                            READ_AT_ONCE, queue -> from(puller, queue, timeMs)))
                            .reduce(List.of(), Messages::oldest);
                });
    }

    /** No more is kept than is shown, however many queues there are. */
    private static List<ReceivedMessage> oldest(
            List<ReceivedMessage> some, List<ReceivedMessage> more) {
        return Stream.concat(some.stream(), more.stream())
                .sorted(Comparator.comparingLong(ReceivedMessage::storedAtMs))
                .limit(FOUND_MAX)
                .toList();
    }

    /** With as few questions as can be: where the machine is busy each of them waits its turn. */
    private static List<ReceivedMessage> from(Puller puller, MessageQueue queue, long timeMs) {
        PullResult first = pull(puller, queue, timeMs == 0 ? 0 : puller.offsetAt(queue, timeMs));
        return first.messages().isEmpty() && first.nextOffset() < first.maxOffset()
                ? pull(puller, queue, first.nextOffset()).messages()
                : first.messages();
    }

    private static PullResult pull(Puller puller, MessageQueue queue, long offset) {
        return puller.pull(queue, offset, "*", FOUND_MAX, 0);
    }

    private interface Search {
        Collection<ReceivedMessage> run();
    }

    private List<FoundMessage> found(Search search) {
        return context.read(
                SEE_MESSAGES, () -> search.run().stream().map(FoundMessage::of).toList());
    }

    /** How far the consumer groups of its topic are with a message, by name. */
    public List<Delivery> deliveries(FoundMessage message) {
        return context.read(
                SEE_MESSAGES,
                () ->
                        cluster.admin().consumerGroups(message.topic()).stream()
                                .map(group -> delivery(message, group))
                                .toList());
    }

    private Delivery delivery(FoundMessage message, String group) {
        MessageQueue queue =
                new MessageQueue(message.topic(), message.brokerGroup(), message.queue());
        ConsumeOffset reached = cluster.admin().progress(group).get(queue);
        return new Delivery(
                group,
                reached != null && reached.consumerOffset() > message.offset(),
                copies(Names.retryTopic(group), message.id()),
                copies(Names.dlqTopic(group), message.id()) > 0);
    }

    private int copies(String topic, String id) {
        try {
            return cluster.admin().messagesById(topic, id).size();
        } catch (WaystationException e) {
            if (e.failure() == Failure.NOT_FOUND) {
                return 0;
            }
            throw e;
        }
    }

    /**
     * Sends a message.
     *
     * @return its id
     */
    public String send(MessageDraft message) {
        return context.apply(
                SEND_MESSAGE,
                new Change(message.topic(), "", message.describe()),
                () -> {
                    try (Producer producer = producer()) {
                        return producer.send(message.message(new byte[0])).id();
                    }
                });
    }

    /**
     * Sends a stored message again, as a new one.
     *
     * @param copy what is other than it was
     * @return the new message's id
     */
    public String resend(FoundMessage stored, MessageDraft copy) {
        return context.apply(
                RESEND_MESSAGE,
                new Change(stored.brokerId(), "", copy.describe()),
                () -> {
                    try (Producer producer = producer()) {
                        return resend(producer, stored, copy);
                    }
                });
    }

    private String resend(Producer producer, FoundMessage stored, MessageDraft copy) {
        return producer.send(copy.message(cluster.admin().message(stored.brokerId()).body())).id();
    }

    private Producer producer() {
        return cluster.client().producer(ProducerOptions.group(SENDER));
    }

    /**
     * Sends stored messages again as they are, one after the other.
     *
     * @throws ManagementException FAILED, with how many were sent before one could not be
     */
    public void resendAll(List<FoundMessage> stored) {
        String topics = stored.stream().map(FoundMessage::topic).distinct().toList().toString();
        context.change(
                RESEND_MESSAGE,
                new Change(topics, "", "messages=" + stored.size()),
                () -> {
                    int sent = 0;
                    try (Producer producer = producer()) {
                        for (FoundMessage message : stored) {
                            String unused = resend(producer, message, MessageDraft.copyOf(message));
                            sent++;
                        }
                    } catch (WaystationException e) {
                        throw new ManagementException(
                                Reason.FAILED,
                                "%d of %d were sent, then: %s"
                                        .formatted(sent, stored.size(), e.getMessage()),
                                e);
                    }
                });
    }
}
