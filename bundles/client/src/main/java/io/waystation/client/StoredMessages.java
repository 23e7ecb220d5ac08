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
import java.util.List;
import java.util.Map;

/** Looks up and republishes stored messages for {@link Admin}. Thread-safe. */
final class StoredMessages {

    private static final int COPIES_MAX = 32;

    private final Admin admin;
    private final ClientCore core;

    StoredMessages(Admin admin, ClientCore core) {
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
        WaystationException last = null;
        for (String address : admin.masters()) {
            try {
                return admin.invoke(
                        address,
                        request(RequestCode.VIEW_MESSAGE_BY_ID).add("offset", id.physicalOffset()),
                        response -> selectById(messages(response), brokerMessageId));
            } catch (WaystationException e) {
                last = e;
            }
        }
        throw last == null ? notFound(brokerMessageId) : last;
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

    List<ReceivedMessage> byId(String topic, String id) {
        return query(topic, id, COPIES_MAX, true, false);
    }

    boolean hasMessageOrHalf(String topic, String id) {
        return !query(topic, id, COPIES_MAX, true, true).isEmpty();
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
        Map<String, String> masters = admin.await(core.routes().refresh(topic)).masters();
        for (Map.Entry<String, String> master : masters.entrySet()) {
            RemotingCommand request =
                    GroupMessages.query(topic, key, max, Long.MAX_VALUE)
                            .add("_UNIQUE_KEY_QUERY", unique)
                            .addIfPresent(WaystationRequestCode.HALF_FIELD, withHalf ? "1" : null);
            found.addAll(
                    new GroupMessages(admin, master.getKey(), master.getValue()).find(request));
        }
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
