package io.waystation.management.messaging;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ReceivedMessage;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** Looks up, sends and resends messages on behalf of one operator. Thread-safe. */
public final class Messages {

    public static final Action SEND_MESSAGE = Action.of("SEND_MESSAGE", Role.OPERATOR).byName();
    public static final Action RESEND_MESSAGE = Action.of("RESEND_MESSAGE", Role.OPERATOR).byName();

    public static final Action SEE_MESSAGES = Action.of("SEE_MESSAGES", Role.VIEWER).byName();

    /** The most messages that a key lookup returns from each broker group. */
    public static final int FOUND_MAX = 64;

    private final ActionContext context;
    private final Cluster cluster;

    public Messages(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /**
     * Returns the messages with a producer-assigned id. There are several if the message was sent
     * more than once.
     */
    @Endpoint(
            route = "GET /messages/{name}/{id}",
            action = "SEE_MESSAGES",
            summary = "Lists the stored copies of a message")
    public List<FoundMessage> byId(String topic, String id) {
        return found(topic, "id=" + id, () -> cluster.admin().messagesById(topic, id));
    }

    /** Returns the newest messages with the given key. */
    @Endpoint(
            route = "GET /messages/{name}",
            action = "SEE_MESSAGES",
            summary = "Lists the newest messages that have a key")
    public List<FoundMessage> byKey(String topic, String key) {
        return found(
                topic, "key=" + key, () -> cluster.admin().messagesByKey(topic, key, FOUND_MAX));
    }

    private interface Search {
        Collection<ReceivedMessage> run();
    }

    private List<FoundMessage> found(String topic, String selection, Search search) {
        Resource source = Resource.topic(topic);
        Predicate<Resource> bodies = context.bodies(source, new Change(topic, "", selection));
        return context.on(source).read(SEE_MESSAGES, () -> run(search, selection)).stream()
                .map(message -> FoundMessage.of(message).restrictedTo(bodies))
                .toList();
    }

    private Collection<ReceivedMessage> run(Search search, String selection) {
        Collection<ReceivedMessage> found = search.run();
        if (found.isEmpty()) {
            cluster.brokerGroups().confirmAbsent(selection);
        }
        return found;
    }

    /**
     * Sends a message.
     *
     * @return the message's id
     */
    public String send(MessageDraft message) {
        return context.on(Resource.topic(message.topic()))
                .apply(
                        SEND_MESSAGE,
                        new Change(message.topic(), "", message.describe()),
                        () -> {
                            try (Producer producer = cluster.producer()) {
                                return producer.send(message.message(new byte[0])).id();
                            }
                        });
    }

    /**
     * Sends a stored message again as a new message.
     *
     * @param copy the message to send, including any edits
     * @return the new message's id
     */
    public String resend(FoundMessage stored, MessageDraft copy) {
        return context.on(Resource.topic(copy.topic()))
                .apply(
                        RESEND_MESSAGE,
                        new Change(stored.brokerId(), "", copy.describe()),
                        () -> {
                            if (!copy.topic().equals(stored.topic())) {
                                // The user could read the body in the other topic.
                                context.on(Resource.topic(stored.topic()))
                                        .require(SEE_MESSAGES.revealingBodies());
                            }
                            try (Producer producer = cluster.producer()) {
                                return resend(producer, stored, copy);
                            }
                        });
    }

    private String resend(Producer producer, FoundMessage stored, MessageDraft copy) {
        Message message =
                copy.body() == null && !stored.hasReadableBody()
                        ? copy.withBodyOf(cluster.admin().message(stored.brokerId()))
                        : MessageDraft.withOrderingKeyOf(
                                stored.properties(), copy.message(stored.bodyBytes()));
        return producer.send(message).id();
    }
}
