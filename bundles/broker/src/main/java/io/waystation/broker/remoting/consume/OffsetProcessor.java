package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.group.metadata.OffsetCommands;
import io.waystation.broker.group.pop.YoungQueues;
import io.waystation.broker.group.readers.StartOffsets;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.PendingReset;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.header.ConsumerOffsetQueryHeader;
import io.waystation.wire.header.ConsumerOffsetUpdateHeader;
import io.waystation.wire.header.QueueRequestHeader;
import io.waystation.wire.header.SearchOffsetRequestHeader;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import java.util.function.ToLongFunction;

/** Handles requests for consumer offsets and queue offsets. Thread-safe. */
public final class OffsetProcessor {

    private static final String OFFSET = "offset";

    private final BrokerContext context;
    private final OffsetCommands offsetCommands;
    private final StartOffsets starts;
    private final Sessions sessions;
    private final long appendedAtStart;

    public OffsetProcessor(
            BrokerContext context,
            OffsetCommands offsetCommands,
            StartOffsets starts,
            Sessions sessions) {
        this.starts = starts;
        this.context = context;
        this.offsetCommands = offsetCommands;
        this.sessions = sessions;
        appendedAtStart = context.replica().status().appendedPosition();
    }

    public void query(RemotingChannel channel, RemotingCommand request) {
        ConsumerOffsetQueryHeader header = ConsumerOffsetQueryHeader.decode(request);
        if (!isUpToDate() && !hasOffset(header)) {
            ClientCompatibility.fail(
                    channel,
                    request,
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "this replica is not up to date and may lack the offset");
            return;
        }
        TopicSettings topic = context.topicWithQueue(header.topic(), header.queueId());
        PendingReset reset =
                sessions.resets().find(header.consumerGroup(), topic.queue(header.queueId()));
        if (reset != null) {
            reset.queried(channel);
        }
        sessions.redelivery()
                .queried(channel, header.consumerGroup(), topic.queue(header.queueId()));
        long offset = context.view().offset(header.consumerGroup(), topic.queue(header.queueId()));
        if (offset >= 0) {
            channel.respond(request.response(ResponseCode.SUCCESS).add(OFFSET, offset));
        } else if (header.setZeroIfNotFound() || ClientCompatibility.isOwnConsumer(request)) {
            context.read(channel, request, () -> channel.respond(start(request, header, topic)));
        } else {
            channel.respond(unknown(request));
        }
    }

    private RemotingCommand start(
            RemotingCommand request, ConsumerOffsetQueryHeader header, TopicSettings topic) {
        String group = header.consumerGroup();
        long start =
                starts.ask(
                        group,
                        topic,
                        header.queueId(),
                        queue -> header.setZeroIfNotFound() && startsAtFirst(group, topic, queue));
        if (start != StartOffsets.CLIENTS_CHOICE) {
            return request.response(ResponseCode.SUCCESS).add(OFFSET, start);
        }
        // Waystation's consumers ask for the creation themselves, because they commit their start
        // before they pull.
        if (!ClientCompatibility.isOwnConsumer(request) && !startsAtTime(group)) {
            starts.limitToCreation(group, topic, header.queueId());
        }
        return unknown(request);
    }

    private boolean startsAtTime(String group) {
        ConsumerSession session = sessions.consumers(group);
        return session != null
                && session.data().consumeFromWhere().equals("CONSUME_FROM_TIMESTAMP");
    }

    /**
     * Returns whether this replica is up to date, so that a missing offset or topic really does not
     * exist.
     */
    private boolean isUpToDate() {
        if (context.replica().isReadOnly()) {
            return false;
        }
        GroupStatus status = context.replica().status();
        return status.role() == GroupStatus.Role.MASTER
                || (status.master() != null
                        && status.inSync().contains(context.options().node())
                        && status.committedPosition() >= appendedAtStart);
    }

    private boolean hasOffset(ConsumerOffsetQueryHeader header) {
        TopicSettings topic = context.view().topic(header.topic());
        return topic != null
                && context.view().queues().contains(topic, header.queueId())
                && context.view().offset(header.consumerGroup(), topic.queue(header.queueId()))
                        >= 0;
    }

    private static RemotingCommand unknown(RemotingCommand request) {
        return request.response(
                ResponseCode.QUERY_NOT_FOUND, "the consumer group has no offset here yet");
    }

    /**
     * Returns whether a consumer group that is new to a topic starts at the queue's first message.
     * A push consumer gets this start offset even if the queue is empty. Otherwise it would query
     * the maximum offset next, and skip the messages that arrived in between. Other consumers get
     * no offset for an empty queue, because they pass the result to the application.
     */
    private boolean startsAtFirst(String group, TopicSettings topic, QueueIndex queue) {
        ConsumerSession session = sessions.consumers(group);
        boolean isPush = session != null && session.isPush();
        return (isPush || queue.minOffset() < queue.nextOffset())
                && YoungQueues.isYoung(
                        group, topic, queue, context.view().queues(), context.view().storeStatus());
    }

    public void update(RemotingChannel channel, RemotingCommand request) {
        ConsumerOffsetUpdateHeader header = ConsumerOffsetUpdateHeader.decode(request);
        TopicSettings topic = context.topicWithQueue(header.topic(), header.queueId());
        if (header.commitOffset() < 0 || !Names.isLegalGroup(header.consumerGroup())) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the offset must not be negative, and the consumer group name must be valid");
        }
        long queue = topic.queue(header.queueId());
        if (!context.replica().isMaster()) {
            // Reject the offset update instead of queueing it. A queued update could run after this
            // replica is elected master, and would bypass the redelivery check below. If that
            // election lost messages, the offset could then skip messages that must be redelivered.
            Refusals.respond(
                    channel,
                    request,
                    new Refusal(
                            Refusal.Reason.NOT_MASTER, "this broker is not the group's master"));
            return;
        }
        if (!sessions.redelivery()
                .admits(channel, request, header.consumerGroup(), queue, header.commitOffset())) {
            ClientCompatibility.fail(
                    channel,
                    request,
                    ResponseCode.SYSTEM_ERROR,
                    "the offset skips messages that must be delivered again after a loss of data;"
                            + " consume them, or reset the group's offsets");
            return;
        }
        if (!sessions.mayCommit(
                channel, request, header.consumerGroup(), queue, header.commitOffset())) {
            ResetDelivery.resume(context, sessions, header.consumerGroup(), topic);
            channel.respond(request.response(ResponseCode.SUCCESS));
            return;
        }
        context.traffic()
                .acknowledgements()
                .committed(channel, header.consumerGroup(), queue, header.commitOffset());
        offsetCommands.updateOffsets(
                header.consumerGroup(),
                new long[] {queue},
                new long[] {header.commitOffset()},
                Refusals.responder(channel, request));
    }

    public void max(RemotingChannel channel, RemotingCommand request) {
        QueueIndex queue = queue(request);
        String group = request.optionalText(WaystationRequestCode.CREATION_OF_FIELD);
        if (group == null) {
            channel.respond(end(request, queue.nextOffset()));
            return;
        }
        context.read(
                channel,
                request,
                () ->
                        channel.respond(
                                end(
                                        request,
                                        Math.min(
                                                queue.nextOffset(),
                                                starts.firstSinceCreation(group, queue)))));
    }

    private RemotingCommand end(RemotingCommand request, long offset) {
        return request.response(ResponseCode.SUCCESS)
                .add(OFFSET, offset)
                .add(WaystationRequestCode.TIME_FIELD, context.clock().wallMs());
    }

    public void min(RemotingChannel channel, RemotingCommand request) {
        channel.respond(
                request.response(ResponseCode.SUCCESS).add(OFFSET, queue(request).minOffset()));
    }

    private QueueIndex queue(RemotingCommand request) {
        QueueRequestHeader header = QueueRequestHeader.decode(request);
        TopicSettings topic = context.topicWithQueue(header.topic(), header.queueId());
        return context.view().queue(topic, header.queueId());
    }

    public void search(RemotingChannel channel, RemotingCommand request) {
        SearchOffsetRequestHeader header = SearchOffsetRequestHeader.decode(request);
        TopicSettings topic = context.topicWithQueue(header.topic(), header.queueId());
        QueueIndex queue = context.view().queue(topic, header.queueId());
        boolean isUpper = header.boundaryType().equalsIgnoreCase("UPPER");
        context.read(
                channel,
                request,
                () -> {
                    long time = header.timestampMs();
                    long offset =
                            isUpper && time != Long.MAX_VALUE
                                    ? Math.max(
                                            queue.before(queue.offsetAt(time + 1)),
                                            queue.minOffset())
                                    : queue.offsetAt(time);
                    channel.respond(request.response(ResponseCode.SUCCESS).add(OFFSET, offset));
                });
    }

    /**
     * Responds with the store time of a queue's first message. The optional field {@code
     * fromOffset} is a Waystation extension that starts the search at the given offset. The
     * response then also reports how many offsets from there on hold no message.
     */
    public void earliestTime(RemotingChannel channel, RemotingCommand request) {
        QueueIndex queue = queue(request);
        long from = request.optionalLong("fromOffset", -1);
        context.read(
                channel,
                request,
                () -> {
                    long start = Math.max(from, queue.minOffset());
                    RemotingCommand response =
                            request.response(ResponseCode.SUCCESS)
                                    .add(
                                            "timestamp",
                                            at(queue, start, StoredMessage::storeTimestamp));
                    channel.respond(
                            from < 0
                                    ? response
                                    : response.add(
                                            "missing", start - from + queue.holesFrom(start)));
                });
    }

    /** Returns a numeric field of the message at an offset, or -1 if there is no message. */
    public static long at(QueueIndex queue, long offset, ToLongFunction<StoredMessage> field) {
        long[] found = {-1};
        queue.read(
                offset,
                new QueueIndex.Limits(1, 1, 1),
                tags -> true,
                (at, message) -> {
                    found[0] =
                            field.applyAsLong(
                                    new StoredMessage().wrap(message, message.position()));
                    return true;
                });
        return found[0];
    }
}
