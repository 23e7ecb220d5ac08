package io.waystation.client;

import static io.waystation.client.Admin.request;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.StoredMessage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;

/** Looks up and republishes stored messages for {@link Admin}. Thread-safe. */
final class StoredMessages {

    private static final int COPIES_MAX = 32;

    private final Admin admin;
    private final ClientCore core;
    private final TopicAdmin topics;

    StoredMessages(Admin admin, ClientCore core, TopicAdmin topics) {
        this.topics = topics;
        this.admin = admin;
        this.core = core;
    }

    ReceivedMessage byBrokerId(String brokerMessageId) {
        OffsetMessageId id;
        try {
            id = OffsetMessageId.decode(brokerMessageId);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("not a broker's message id: " + brokerMessageId, e);
        }
        List<WaystationException> refusals = new CopyOnWriteArrayList<>();
        GroupCalls groups = admin.brokerGroups();
        GroupOutcomes<Optional<ReceivedMessage>> found =
                groups.callAll(group -> view(group, id, brokerMessageId, refusals));
        for (Optional<ReceivedMessage> message : found.responses().values()) {
            if (message.isPresent()) {
                return message.get();
            }
        }
        groups.confirmAbsent(brokerMessageId);
        found.complete();
        throw refusals.isEmpty() ? notFound(brokerMessageId) : refusals.get(refusals.size() - 1);
    }

    /** A broker has no uniform response for a position at which it has no message. */
    private Optional<ReceivedMessage> view(
            GroupTopics group,
            OffsetMessageId id,
            String text,
            List<WaystationException> refusals) {
        try {
            return admin.invoke(
                    group.master(),
                    request(RequestCode.VIEW_MESSAGE_BY_ID).add("offset", id.physicalOffset()),
                    response -> Optional.of(selectById(messages(response), text)));
        } catch (WaystationException e) {
            if (e.responseCode() == WaystationException.NO_RESPONSE
                    && NameServers.isServerFailure(e.failure())) {
                throw e;
            }
            refusals.add(e);
            return Optional.empty();
        }
    }

    /**
     * Selects the message with the given broker-assigned id. The whole id is compared, including
     * the broker's address, because another broker may have a different message at the same log
     * position.
     */
    private static ReceivedMessage selectById(
            List<ReceivedMessage> messages, String brokerMessageId) {
        for (ReceivedMessage message : messages) {
            if (message.brokerMessageId().equalsIgnoreCase(brokerMessageId)) {
                return message;
            }
        }
        throw notFound(brokerMessageId);
    }

    private static WaystationException notFound(String id) {
        return new WaystationException(Failure.NOT_FOUND, "no message " + id);
    }

    List<ReceivedMessage> byKey(String topic, String key, int max) {
        return query(topic, key, max, false, false);
    }

    List<ReceivedMessage> byId(String topic, String id, boolean withHalf) {
        return query(topic, id, COPIES_MAX, true, withHalf);
    }

    void sendAgain(
            String group,
            MessageQueue queue,
            StoredMessage message,
            Map<String, String> properties) {
        // A retry or dead-letter topic may have no route yet, because the first send creates it.
        // Find the master through the trace topic instead, which every broker group has.
        boolean isCreated = Names.isRetryTopic(queue.topic()) || Names.isDlqTopic(queue.topic());
        String master =
                admin.await(core.routes().refresh(isCreated ? Names.TRACE_TOPIC : queue.topic()))
                        .master(queue.brokerName());
        if (master == null) {
            throw new WaystationException(
                    Failure.UNAVAILABLE,
                    "broker group "
                            + queue.brokerName()
                            + " has no master for "
                            + queue.topic()
                            + " now");
        }
        admin.update(
                master,
                SendRequests.republish(
                        ProducerOptions.checkedGroup(group), queue, message, properties));
    }

    private List<ReceivedMessage> query(
            String topic, String key, int max, boolean unique, boolean withHalf) {
        List<ReceivedMessage> found = new ArrayList<>();
        BiFunction<String, String, List<ReceivedMessage>> search =
                (group, master) ->
                        new GroupMessages(admin, group, master)
                                .find(
                                        GroupMessages.query(topic, key, max, Long.MAX_VALUE)
                                                .add("_UNIQUE_KEY_QUERY", unique)
                                                .addIfPresent(
                                                        WaystationRequestCode.HALF_FIELD,
                                                        withHalf ? "1" : null));
        // A broker searches its index even for a topic that it does not have.
        Set<String> hosts = topics.routedGroups(topic);
        topics.queryHosts(
                        topic,
                        (group, master) ->
                                hosts.contains(group)
                                        ? search.apply(group, master)
                                        : Collections.<ReceivedMessage>emptyList())
                .forEach(found::addAll);
        // The broker's index matches by hash, so collisions must be filtered out.
        found.removeIf(message -> !(unique ? message.id().equals(key) : message.hasKey(key)));
        return found;
    }

    /** Decodes the messages of a response, which do not contain the name of their broker group. */
    private static List<ReceivedMessage> messages(RemotingCommand response) {
        return ReceivedMessage.decodeAll(
                response, view -> new MessageQueue(view.topic(), "", view.queueId()));
    }
}
