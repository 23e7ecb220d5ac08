package io.waystation.broker.remoting.admin;

import io.waystation.broker.filter.MessageFilter;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.SubscriptionData;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the <em>head</em> of each queue of a topic: the oldest message that a consumer group's
 * filter selects and that the group has not finished. Not thread-safe; reads from disk.
 */
final class HeadFinder {
    private final GroupView view;
    private final String group;
    private final TopicSettings topic;
    private final @Nullable ConsumerData announced;
    private final @Nullable SubscriptionData subscription;

    /**
     * The result of a search in one queue.
     *
     * @param committed the group's offset, or -1 if it has none
     * @param isFound false if the search reached its limit; the offset is then where it stopped
     */
    record Head(int queueId, long committed, long offset, boolean isFound) {}

    HeadFinder(BrokerContext context, Sessions sessions, String group, TopicSettings topic) {
        this.view = context.view();
        this.group = group;
        this.topic = topic;
        announced = sessions.lastAnnounced(group);
        subscription =
                announced == null
                        ? null
                        : new SubscriptionMatcher(context, sessions)
                                .subscription(announced, topic.name());
    }

    /** Searches each queue with unread messages, and passes at most that many filtered ones. */
    List<Head> findAll(int scannedMax) {
        return IntStream.range(0, topic.readQueues())
                .mapToObj(id -> find(id, scannedMax))
                .flatMap(Optional::stream)
                .toList();
    }

    Optional<Head> find(int queueId, int scannedMax) {
        QueueIndex queue = view.queue(topic, queueId);
        long committed = view.offset(group, topic.queue(queueId));
        if (!hasKnownPosition(committed) || committed >= queue.nextOffset()) {
            return Optional.empty();
        }
        Predicate<ByteBuffer> selects = selector();
        long[] found = {-1};
        long next =
                queue.read(
                                Math.max(committed, queue.minOffset()),
                                new QueueIndex.Limits(1, 1, scannedMax),
                                _ -> true,
                                (offset, message) -> {
                                    found[0] = selects.test(message) ? offset : -1;
                                    return found[0] >= 0;
                                })
                        .nextOffset();
        long offset = found[0] >= 0 ? found[0] : next;
        return offset < queue.nextOffset()
                ? Optional.of(new Head(queueId, committed, offset, found[0] >= 0))
                : Optional.empty();
    }

    private boolean hasKnownPosition(long committed) {
        if (announced == null) {
            return committed >= 0;
        }
        // Only a push consumer announces every topic that it reads, and reads all their queues.
        boolean isPush = announced.consumeType().equals("CONSUME_PASSIVELY");
        boolean hasUnsubscribed = isPush && subscription == null && !Names.isRetry(topic.name());
        boolean startsAtFirst =
                isPush && announced.consumeFromWhere().equals("CONSUME_FROM_FIRST_OFFSET");
        return !announced.messageModel().equals("BROADCASTING")
                && !hasUnsubscribed
                && (committed >= 0 || startsAtFirst);
    }

    private Predicate<ByteBuffer> selector() {
        SubscriptionData data = subscription;
        MessageFilter filter = data == null ? null : ConsumerSession.Subscription.of(data).filter();
        return message ->
                data == null
                        || filter == null
                        || SubscriptionMatcher.selects(data, filter, message);
    }
}
