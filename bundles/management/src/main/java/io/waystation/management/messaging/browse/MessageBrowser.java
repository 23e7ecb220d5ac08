package io.waystation.management.messaging.browse;

import io.waystation.client.Puller;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.core.connect.Requests;
import io.waystation.management.messaging.FoundMessage;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.Topics;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Pages through the stored messages of a topic on behalf of one user. Thread-safe; calls block. */
public final class MessageBrowser {
    private static final int PAGE_MAX = 1_000;
    private static final int SEARCHED_MAX = 100_000;

    private final ActionContext context;
    private final Cluster cluster;

    /**
     * A query resolved to fixed offsets, so that new messages do not shift its pages.
     *
     * @param cursor the cursor of the first page
     * @param messages the number of messages in range, before the tag and text filters
     */
    public record Selection(MessageQuery query, String cursor, long messages) {
        List<QueueRange> ranges() {
            return QueueRange.decode(query.topic(), cursor);
        }
    }

    /**
     * The offset range and message count of one queue. {@code lastStoredAtMs} is the store time of
     * its newest message, or 0 if it is empty.
     */
    public record QueueState(
            String brokerGroup,
            int queue,
            long minOffset,
            long endOffset,
            long messages,
            long lastStoredAtMs) {
        /**
         * Returns the queue's name as {@code brokerGroup/queueId}, the format used by {@link
         * MessageQuery#queue}.
         */
        public String name() {
            return brokerGroup + "/" + queue;
        }
    }

    public MessageBrowser(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    @Endpoint(
            route = "GET /topics/{name}/queues",
            action = "SEE_TOPICS",
            summary = "Lists the queues of a topic with their offsets")
    public List<QueueState> queues(String topic) {
        return context.on(Resource.topic(topic))
                .read(
                        Topics.SEE_TOPICS,
                        () ->
                                !exists(topic)
                                        ? List.of()
                                        : cluster.admin().topicStats(topic).entrySet().stream()
                                                .map(queue ->
                                                        state(queue.getKey(), queue.getValue()))
                                                .sorted(
                                                        Comparator.comparing(
                                                                        QueueState::brokerGroup)
                                                                .thenComparingInt(
                                                                        QueueState::queue))
                                                .toList());
    }

    private static QueueState state(MessageQueue queue, TopicOffset offsets) {
        return new QueueState(
                queue.brokerName(),
                queue.queueId(),
                offsets.minOffset(),
                offsets.maxOffset(),
                offsets.messageCount(),
                offsets.lastUpdateMs());
    }

    /**
     * Returns whether the topic exists. Only a dead-letter topic may be missing, because it is not
     * created until its first message arrives; it is then treated as empty. Any other missing topic
     * causes an exception.
     */
    private boolean exists(String topic) {
        boolean exists = cluster.hasTopic(topic);
        if (!exists && !Names.isDlqTopic(topic)) {
            throw cluster.absent(Rejection.NO_TOPIC, topic);
        }
        return exists;
    }

    public Selection select(MessageQuery query) {
        return read(
                query, () -> exists(query.topic()) ? resolve(query) : new Selection(query, "", 0));
    }

    private Selection resolve(MessageQuery query) {
        Map<MessageQueue, TopicOffset> stats = cluster.admin().topicStats(query.topic());
        List<MessageQueue> queues =
                puller().queues(query.topic()).stream()
                        .filter(queue ->
                                query.queue().isEmpty()
                                        || query.queue()
                                                .equals(queue.brokerName() + "/" + queue.queueId()))
                        .toList();
        if (queues.isEmpty()) {
            throw new ManagementException(
                    Reason.NOT_FOUND,
                    Text.of(
                                    "NO_QUEUE",
                                    "Topic {0} has no readable queue {1}",
                                    query.topic(),
                                    query.queue())
                            .map(String::strip));
        }
        List<QueueRange> ranges =
                Requests.map(queues, queue -> range(query, queue, stats.get(queue)));
        long messages =
                ranges.stream()
                        .filter(range -> !range.isEmpty())
                        .mapToLong(range -> count(range, stats.get(range.queue())))
                        .sum();
        return new Selection(query, QueueRange.encode(ranges), messages);
    }

    /**
     * Resolves the query to an offset range in one queue.
     *
     * @param stored the queue's offsets; null for a queue that only a slave serves
     */
    private QueueRange range(MessageQuery query, MessageQueue queue, @Nullable TopicOffset stored) {
        long from = stored == null ? puller().minOffset(queue) : stored.minOffset();
        long to = stored == null ? puller().maxOffset(queue) : stored.maxOffset();
        if (query.fromMs() > 0) {
            from = Math.max(from, puller().offsetAt(queue, query.fromMs()));
        }
        if (query.toMs() > 0) {
            to = Math.min(to, puller().offsetAt(queue, query.toMs()));
        }
        if (query.offset() < 0) {
            return new QueueRange(queue, from, to);
        }
        return query.newestFirst()
                ? new QueueRange(queue, from, Math.min(to - 1, query.offset()) + 1)
                : new QueueRange(queue, Math.max(from, query.offset()), to);
    }

    private long count(QueueRange range, @Nullable TopicOffset stored) {
        boolean hasNoGaps =
                stored != null && stored.messageCount() == stored.maxOffset() - stored.minOffset();
        return hasNoGaps
                ? range.to() - range.from()
                : puller().count(range.queue(), range.from(), range.to());
    }

    /** Reads the page at a cursor from {@link #select} or from the previous page. */
    public MessagePage page(MessageQuery query, String cursor, int limit) {
        return read(
                query,
                () -> {
                    if (limit < 1 || limit > PAGE_MAX) {
                        throw Reason.INVALID
                                .because(
                                        "LIMIT_RANGE",
                                        "The limit must be between 1 and {0}",
                                        PAGE_MAX)
                                .at("limit");
                    }
                    return new MessagePager(
                                    reader(query.topic(), query.toString()),
                                    query,
                                    resendMarks(query.topic()))
                            .page(QueueRange.decode(query.topic(), cursor), limit)
                            .omitting(cluster.groupsWithoutMaster());
                });
    }

    /**
     * Combines {@link #select} and {@link #page}. The route uses POST because a cursor can be too
     * long for a URL.
     */
    @Endpoint(
            route = "POST /messages/{name}/search",
            action = "SEE_MESSAGES",
            summary =
                    "Returns one page of messages; repeat with cursor set to next until next is"
                            + " empty")
    public MessagePage search(
            String topic,
            @Default("") String queue,
            @Default("-1") long offset,
            @Default("0") long fromMs,
            @Default("0") long toMs,
            @Default("") String tag,
            @Default("") String text,
            @Default("true") boolean newestFirst,
            @Default("") String cursor,
            @Default("50") int limit) {
        MessageQuery query =
                new MessageQuery(topic, queue, offset, fromMs, toMs, tag, text, newestFirst);
        return page(query, cursor.isEmpty() ? select(query).cursor() : cursor, limit);
    }

    /**
     * Returns the positions of all pending dead letters that a search finds.
     *
     * @throws ManagementException INVALID if there are too many to select or to search at once
     */
    public List<String> pendingMatches(Selection selection) {
        List<String> positions = new ArrayList<>();
        long scanned = 0;
        for (String cursor = selection.cursor(); !cursor.isEmpty(); ) {
            MessagePage page = page(selection.query(), cursor, PAGE_MAX);
            page.messages().stream()
                    .filter(row -> !row.resent())
                    .forEach(row -> positions.add(row.position()));
            scanned += page.scanned();
            cursor = page.next();
            if (positions.size() > DeadLetterSelection.SELECTED_MAX
                    || (scanned >= SEARCHED_MAX && !cursor.isEmpty())) {
                throw Reason.INVALID.because(
                        "TOO_MANY_MATCHES",
                        "A filter can select at most {0} of {1} dead letters at a time; choose a"
                                + " shorter time range",
                        DeadLetterSelection.SELECTED_MAX,
                        SEARCHED_MAX);
            }
        }
        return positions;
    }

    /**
     * Converts the messages that an index lookup has found to summaries for display, newest first.
     */
    public List<MessageSummary> summarize(String topic, List<FoundMessage> messages) {
        Predicate<FoundMessage> isResent = resendMarks(topic);
        return context.on(Resource.topic(topic))
                .read(
                        Messages.SEE_MESSAGES,
                        () ->
                                messages.stream()
                                        .map(message ->
                                                MessageSummary.of(message, isResent.test(message)))
                                        .sorted(
                                                Comparator.comparingLong(MessageSummary::storedAtMs)
                                                        .reversed())
                                        .toList());
    }

    @Endpoint(
            route = "GET /topics/{name}/message",
            action = "SEE_MESSAGES",
            summary = "Returns the complete message at a queue offset")
    public FoundMessage message(String topic, String brokerGroup, int queue, long offset) {
        QueueRange range =
                new QueueRange(new MessageQueue(topic, brokerGroup, queue), offset, offset + 1);
        String position = "position=" + brokerGroup + "/" + queue + "/" + offset;
        List<FoundMessage> found =
                context.on(Resource.topic(topic))
                        .read(Messages.SEE_MESSAGES, () -> reader(topic, position).read(range, 1));
        if (found.isEmpty()) {
            throw Reason.NOT_FOUND.because(
                    "NO_MESSAGE", "There is no message at offset {0}; it may have expired", offset);
        }
        return found.getFirst();
    }

    /**
     * Passes every message that matches the selection to {@code sink}, queue by queue in offset
     * order.
     */
    public void export(Selection selection, Consumer<FoundMessage> sink) {
        MessageQuery query = selection.query();
        QueueReader authorized =
                (range, max) ->
                        read(
                                query,
                                () -> reader(query.topic(), "export " + query).read(range, max));
        for (QueueRange range : selection.ranges()) {
            authorized.batches(range).flatMap(List::stream).filter(query::matches).forEach(sink);
        }
    }

    private Predicate<FoundMessage> resendMarks(String topic) {
        Optional<DeadLetterMarks> marks =
                ConsumerGroup.ofDeadLetters(topic)
                        .map(group -> new DeadLetterMarks(cluster, group));
        Map<MessageQueue, List<QueueRange>> pending = new ConcurrentHashMap<>();
        return message ->
                marks.isPresent()
                        && pending
                                .computeIfAbsent(
                                        new MessageQueue(
                                                topic, message.brokerGroup(), message.queue()),
                                        marks.get()::pending)
                                .stream()
                                .noneMatch(range -> range.contains(message.offset()));
    }

    private Puller puller() {
        return cluster.client().puller(Cluster.CONSOLE_GROUP);
    }

    /** Runs a query. A search for text would tell what the bodies contain. */
    private <T> T read(MessageQuery query, Supplier<T> work) {
        Action action =
                query.text().isEmpty()
                        ? Messages.SEE_MESSAGES
                        : Messages.SEE_MESSAGES.revealingBodies();
        return context.on(Resource.topic(query.topic())).read(action, work);
    }

    /** Returns a reader that withholds or audits each body, before any filter sees it. */
    private QueueReader reader(String topic, String selection) {
        Predicate<Resource> bodies =
                context.bodies(Resource.topic(topic), new Change(topic, "", selection));
        QueueReader stored = QueueReader.of(puller());
        return (range, max) ->
                stored.read(range, max).stream()
                        .map(message -> message.restrictedTo(bodies))
                        .toList();
    }
}
