package io.waystation.management.messaging.undelete;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.messaging.jms.Attributes;
import io.waystation.management.messaging.jms.JmsCalls;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.List;
import java.util.Map;

/** The deleted JMS destinations and durable subscriptions, which the JMS home group keeps. */
record JmsDeletions(JmsCalls broker) implements DeletionSource {

    @Override
    public long windowMs(boolean ofPurge) {
        JmsFields noItems = new JmsFields().with(JmsField.CURSOR, Long.MAX_VALUE);
        Attributes windows = new Attributes(broker.call(JmsCommand.LIST_DELETED, noItems));
        return ofPurge && !windows.flag("keepsPurges") ? 0 : windows.number("windowMs");
    }

    @Override
    public List<DeletedObject> list() {
        List<JmsFields> items = broker.list(JmsCommand.LIST_DELETED, new JmsFields());
        return items.stream().map(JmsDeletions::parse).toList();
    }

    @Override
    public void undelete(DeletedObject deleted) {
        broker.call(
                JmsCommand.UNDELETE,
                JmsCalls.withArguments(
                        new JmsFields(), Map.of("id", Long.parseLong(deleted.id()))));
    }

    private static DeletedObject parse(JmsFields item) {
        Attributes attributes = new Attributes(item);
        JmsAddress address = item.get(JmsField.DESTINATION);
        String subscription = attributes.text("subscription");
        DeletedObject.Kind kind =
                address.isQueue() ? DeletedObject.Kind.JMS_QUEUE : DeletedObject.Kind.JMS_TOPIC;
        return new DeletedObject(
                attributes.text("id"),
                subscription.isEmpty() ? kind : DeletedObject.Kind.JMS_SUBSCRIPTION,
                subscription.isEmpty() ? address.name() : address.name() + "/" + subscription,
                attributes.flag("restoring")
                        ? DeletedObject.State.RESTORING
                        : DeletedObject.State.DELETED,
                attributes.number("deletedAtMs"),
                attributes.number("expiresAtMs"),
                attributes.number("messages"),
                attributes.flag("nameInUse"),
                List.of(),
                attributes.text("rocketmqTopic"),
                Text.EMPTY,
                attributes.flag("purge"));
    }
}
