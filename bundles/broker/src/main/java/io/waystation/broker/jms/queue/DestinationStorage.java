package io.waystation.broker.jms.queue;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.group.storage.DeletedHoldings;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.internal.status.Holding;
import io.waystation.wire.jms.FullDestination;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Connects JMS destinations to the group's {@link StorageGuard}. Confined to the group's executor.
 */
public record DestinationStorage(StorageGuard guard, GroupView view) {
    /**
     * Checks that a subscription may store another message.
     *
     * @throws io.waystation.wire.WireException if its destination holds too much of the disk, or it
     *     exports to a topic that refuses sends
     */
    public void requireRoom(Subscription target, long bytes) {
        Refusal refusal = refusalOf(target);
        if (refusal == null && target.spec().isBridge()) {
            TopicSettings linked = view.topic(target.spec().key().name());
            refusal = linked == null ? null : guard.admit(linked, bytes);
        }
        if (refusal != null) {
            JmsAddress full = target.destination().address();
            throw new FullDestination(
                    JmsError.FULL,
                    full,
                    "The send to the " + full + " was refused: " + refusal.text());
        }
    }

    /** Returns a refusal if a subscription's destination holds too much of the disk. */
    public @Nullable Refusal refusalOf(Subscription target) {
        JmsAddress address = target.destination().address();
        return guard.refusalOfHolder(kindOf(address), address.name());
    }

    /** Returns a stream that measures each destination when it is reached. */
    public static Stream<Holding> holdings(Catalog catalog, DeletedDestinations deleted) {
        return Stream.concat(
                List.copyOf(catalog.destinationsFrom(0)).stream().map(DestinationStorage::measure),
                DeletedHoldings.of(
                        deleted.from(0),
                        each -> each.holder().address(),
                        each -> measure(each.holder())));
    }

    /** Subscriptions share their messages, so the largest one stands for the destination. */
    private static Holding measure(Destination destination) {
        Optional<Subscription> largest =
                destination.subscriptions.stream()
                        .max(Comparator.comparingLong(Subscription::usedBytes));
        long bytes = largest.map(Subscription::usedBytes).orElse(0L);
        JmsAddress address = destination.address();
        return new Holding(
                kindOf(address),
                address.name(),
                bytes,
                bytes,
                largest.map(DestinationStorage::holder).orElse(""),
                0,
                true,
                false);
    }

    private static String holder(Subscription subscription) {
        SubscriptionSpec.Key key = subscription.spec().key();
        if (subscription.spec().isBridge()) {
            return "link";
        }
        if (key.name().isEmpty()) {
            return subscription.consumers == 0 ? "no-consumer" : "consumers";
        }
        return "subscription:"
                + (key.clientId().isEmpty() ? "" : key.clientId() + "/")
                + key.name();
    }

    private static String kindOf(JmsAddress address) {
        return address.isQueue() ? Holding.JMS_QUEUE : Holding.JMS_TOPIC;
    }
}
