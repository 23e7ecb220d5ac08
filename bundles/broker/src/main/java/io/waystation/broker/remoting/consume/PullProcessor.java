package io.waystation.broker.remoting.consume;

import io.waystation.broker.filter.MessageFilter;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.group.metadata.OffsetCommands;
import io.waystation.broker.group.readers.StartOffsets;
import io.waystation.broker.group.state.SkippedMessages;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.rate.Permits;
import io.waystation.broker.rate.PollPacer;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.consume.HeldPulls.Held;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.MemberFilters;
import io.waystation.broker.remoting.session.PendingReset;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.broker.stats.Acknowledgements;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Hole;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.PullRequestHeader;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Handles pull requests. It responds immediately from memory, from a reader thread if the disk is
 * needed, or later when messages arrive (long polling). Thread-safe.
 */
public final class PullProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(PullProcessor.class);
    private static final long HOLD_MS_MAX = 60_000;

    /**
     * The maximum number of held pulls that are served directly on the thread that wakes them. The
     * rest are passed to reader threads.
     */
    private static final int INLINE_WAKEUPS_MAX = 8;

    /** A longer distance between a commit and a pull is taken for a seek, not for prefetching. */
    private static final long PREFETCHED_MAX = 4_096;

    private final BrokerContext context;
    private final OffsetCommands offsetCommands;
    private final StartOffsets starts;
    private final MasterQueries masterQueries;
    private final Sessions sessions;
    private final FilterChanges filters;
    private final ReplicaAlarms alarms;
    private final PullValidator validator;
    private final PullResponder responder;
    private final PollPacer pacer;
    private final Acknowledgements acknowledgements;

    /** The pulls that are waiting for messages. */
    private final HeldPulls held;

    /**
     * The pulls that are held because this broker currently serves only the consumers in another
     * zone, or because the next message is for a member with another filter.
     */
    private final HeldPulls standby;

    /**
     * Creates the processor.
     *
     * @param onHold called when a pull is held, after which {@link #expire} must be called
     *     periodically; must not block
     */
    public PullProcessor(
            BrokerContext context,
            OffsetCommands offsetCommands,
            StartOffsets starts,
            MasterQueries masterQueries,
            Sessions sessions,
            FilterChanges filters,
            ReplicaAlarms alarms,
            Runnable onHold) {
        this.context = context;
        this.offsetCommands = offsetCommands;
        this.starts = starts;
        this.masterQueries = masterQueries;
        this.sessions = sessions;
        this.filters = filters;
        this.alarms = alarms;
        validator = new PullValidator(context, sessions);
        responder = new PullResponder(context.traffic());
        pacer = new PollPacer(context.rateLimits());
        acknowledgements = context.traffic().acknowledgements();
        held = new HeldPulls(context.clock(), onHold);
        standby = new HeldPulls(context.clock(), onHold);
    }

    public void pull(RemotingChannel channel, RemotingCommand request) {
        PullRequestHeader header = PullRequestHeader.decode(request);
        TopicSettings topic = validator.validate(header);
        MessageFilter filter = validator.filter(channel, header);
        QueueIndex queue = context.view().queue(topic, header.queueId());
        Pull pull =
                new Pull(
                        channel,
                        request,
                        header,
                        topic.queue(header.queueId()),
                        queue,
                        filter,
                        false,
                        false,
                        deadlineNs(header),
                        null);
        long offset = header.queueOffset();
        long start = starts.pulled(header.consumerGroup(), topic, header.queueId(), offset);
        if (start != offset) {
            responder.respond(pull, ResponseCode.PULL_RETRY_IMMEDIATELY, start);
            return;
        }
        sessions.redelivery()
                .pulls(
                        channel,
                        header.consumerGroup(),
                        topic.queue(header.queueId()),
                        header.queueOffset(),
                        header.commitsOffset() ? header.commitOffset() : -1,
                        header.commitsOffset() || ClientCompatibility.isOwnConsumer(request));
        ConsumerSession session = sessions.consumers(header.consumerGroup());
        if (session != null
                && !acknowledgements.isTracked(header.consumerGroup(), pull.queueKey())) {
            trackPrefetched(channel, header, pull.queueKey(), filter);
            storeFilter(session, header.consumerGroup(), topic);
        }
        if (header.commitsOffset() && header.commitOffset() >= 0) {
            commitOffset(channel, request, topic, header);
        } else if (!sessions.resets().isEmpty() && !ClientCompatibility.isOwnClient(request)) {
            recognizeAtStart(channel, header.consumerGroup(), topic.queue(header.queueId()));
        }
        if (queue.isInMemory(offset)) {
            serve(pull, offset);
        } else if (!context.readers().execute(() -> serve(pull, offset))) {
            responder.busy(pull);
        }
    }

    /**
     * At a member's first pull from this master, assumes that it still holds the messages between
     * the committed offset and the pull's. Otherwise a slow consumer would seem idle after a
     * failover.
     */
    private void trackPrefetched(
            RemotingChannel channel, PullRequestHeader header, long queue, MessageFilter filter) {
        String group = header.consumerGroup();
        long committed = context.view().offset(group, queue);
        long held = header.queueOffset() - committed;
        boolean isKnown = committed >= 0 && held <= PREFETCHED_MAX && filter.passesAll();
        acknowledgements.delivered(
                channel, group, queue, committed, header.queueOffset(), isKnown ? held : 0);
    }

    private void storeFilter(ConsumerSession session, String group, TopicSettings topic) {
        ConsumerSession.Subscription subscription = session.subscription(topic.name());
        if (subscription != null
                && !session.isBroadcasting()
                && !Names.isRetry(topic.name())
                && context.replica().isMaster()) {
            filters.pulled(group, topic, subscription.data());
        }
    }

    private long deadlineNs(PullRequestHeader header) {
        long waitMs =
                header.maySuspend() ? Math.clamp(header.suspendTimeoutMillis(), 0, HOLD_MS_MAX) : 0;
        return context.clock().monotonicNs() + TimeUnit.MILLISECONDS.toNanos(waitMs);
    }

    /**
     * Serves the pulls that are waiting on a queue after new messages have arrived. Called on the
     * group's executor.
     */
    public void arrived(long queue) {
        wake(held.take(queue));
    }

    private void wake(List<Held> woken) {
        for (int i = 0; i < woken.size(); i++) {
            Held each = woken.get(i);
            if (i < INLINE_WAKEUPS_MAX && each.pull().queue().isInMemory(each.offset())) {
                serve(each.pull(), each.offset());
            } else if (!context.readers().execute(() -> serve(each.pull(), each.offset()))) {
                responder.busy(each.pull());
            }
        }
    }

    /**
     * Completes the held pulls that must not wait any longer. This is the case if the pull has
     * timed out, this broker now serves its consumer's zone, or its queue has a pending offset
     * reset.
     */
    public void expire() {
        held.expire(this::timeOut);
        standby.expire(this::timeOut);
        wake(standby.take(each -> isServed(each.pull())));
        if (!sessions.resets().isEmpty()) {
            wake(held.take(each -> awaitsRedirect(each.pull())));
        }
    }

    /** Completes the held pulls of some clients without messages, so that they pull again. */
    public void release(Predicate<RemotingChannel> clients) {
        held.take(each -> clients.test(each.pull().channel())).forEach(this::timeOut);
    }

    /** Raises an alarm if nearly the maximum number of pulls is held. */
    public void reportLimits() {
        HeldPulls.LIMIT.report(Math.max(held.count(), standby.count()), alarms);
    }

    /** Returns whether any pull is held. */
    public boolean isHolding() {
        return held.count() + standby.count() > 0;
    }

    private boolean awaitsRedirect(Pull pull) {
        PendingReset reset = resetOf(pull);
        return reset != null && reset.concerns(pull.channel());
    }

    private @Nullable PendingReset resetOf(Pull pull) {
        String group = pull.header().consumerGroup();
        PendingReset reset = sessions.resets().find(group, pull.queueKey());
        // Offset resets do not apply to the Puller API of Waystation's client. A Puller is not a
        // group member, and reads at offsets that the application chooses.
        boolean isPuller =
                reset != null
                        && ClientCompatibility.isPuller(pull.request())
                        && sessions.consumers(group) == null;
        return isPuller ? null : reset;
    }

    /** Completes all held pulls. Called when the broker stops. */
    public void close() {
        held.drain(this::timeOut);
        standby.drain(this::timeOut);
    }

    private void commitOffset(
            RemotingChannel channel,
            RemotingCommand request,
            TopicSettings topic,
            PullRequestHeader header) {
        long queue = topic.queue(header.queueId());
        String group = header.consumerGroup();
        if (context.replica().isMaster()
                && sessions.mayCommit(channel, request, group, queue, header.commitOffset())) {
            acknowledgements.committed(channel, group, queue, header.commitOffset());
            offsetCommands.updateOffsetAsync(group, queue, header.commitOffset());
        }
    }

    /**
     * RocketMQ's push consumer commits with every pull unless it stands at offset 0. It may then
     * hold the skipped first message, although it pulls from the reset's offset.
     */
    private void recognizeAtStart(RemotingChannel channel, String group, long queue) {
        PendingReset reset = sessions.resets().find(group, queue);
        ConsumerSession session = sessions.consumers(group);
        if (reset != null && session != null && session.isPush() && context.replica().isMaster()) {
            reset.recognizeMember(channel, 0);
        }
    }

    private void serve(Pull pull, long from) {
        try {
            read(pull, from);
        } catch (RuntimeException e) {
            // Catch everything: an exception on the group's executor would stop the group.
            LOG.error("A pull from {} failed", pull.header().topic(), e);
            pull.channel()
                    .respond(
                            pull.request()
                                    .response(
                                            ResponseCode.SYSTEM_ERROR,
                                            "reading failed: " + e.getMessage()));
        }
    }

    private boolean isServed(Pull pull) {
        return sessions.serves(pull.channel(), pull.request(), pull.header().consumerGroup());
    }

    private void read(Pull pull, long from) {
        ConsumerSession session = sessions.consumers(pull.header().consumerGroup());
        if (session != null && !isServed(pull)) {
            session.standby().markStandby(pull.channel(), pull.queueKey());
            standBy(pull, from);
            return;
        }
        if (session != null) {
            session.reads(pull.channel(), pull.queueKey());
        }
        PendingReset reset = resetOf(pull);
        if (reset != null && reset.redirects(pull.channel(), from)) {
            responder.respond(pull, reset.responseCode(), reset.offset());
            return;
        }
        long next = resumeOffset(session, pull, from);
        if (next == from) {
            readFrom(pull, from);
        } else {
            responder.respond(pull, ResponseCode.PULL_RETRY_IMMEDIATELY, next);
        }
    }

    /**
     * Returns the offset at which a pull resumes. It is beyond the requested offset if another
     * zone's consumers have made progress meanwhile.
     */
    private long resumeOffset(@Nullable ConsumerSession session, Pull pull, long from) {
        if (session == null || session.standby().isEmpty()) {
            return from;
        }
        String group = pull.header().consumerGroup();
        return session.standby()
                .resumeOffset(
                        pull.channel(),
                        pull.queueKey(),
                        from,
                        context.view().offset(group, pull.queueKey()));
    }

    private void readFrom(Pull pull, long from) {
        QueueIndex queue = pull.queue();
        long max = queue.nextOffset();
        long min = queue.minOffset();
        Hole gap = queue.holeFrom(from);
        // A slave can be behind the replica that the consumer last read from, so wait instead of
        // reporting an invalid offset.
        if (from == max || (from > max && !context.replica().isMaster())) {
            await(pull, from);
        } else if (gap != null && from >= gap.start()) {
            // Skip the offset gap with PULL_RETRY_IMMEDIATELY. Clients resume immediately after
            // this code, whereas PULL_OFFSET_MOVED would pause them for seconds.
            responder.respond(pull, ResponseCode.PULL_RETRY_IMMEDIATELY, gap.end());
        } else if (from < min) {
            responder.respond(pull, ResponseCode.PULL_OFFSET_MOVED, min);
        } else if (from > max) {
            new PullBeyondEnd(
                            context,
                            masterQueries,
                            pull,
                            from,
                            () -> await(pull, from),
                            end -> responder.respond(pull, ResponseCode.PULL_OFFSET_MOVED, end))
                    .check();
        } else {
            admit(pull, from, max);
        }
    }

    /** Serves a pull whose queue has messages, once the rate limit and flow control allow it. */
    private void admit(Pull pull, long from, long max) {
        Permits permits = pull.permits() == null ? acquire(pull, from, max) : pull.permits();
        if (permits == null) {
            return;
        }
        if (permits.messages() == 0) {
            responder.respondEmpty(pull, from);
        } else if (pull.isAdmitted() || !pull.channel().flow().isCongested()) {
            deliver(pull, from, max, permits);
        } else {
            Pull admitted = pull.with(permits, true);
            if (!pull.channel()
                    .flow()
                    .defer(context.readers()::execute, () -> serve(admitted, from))) {
                responder.busy(admitted);
            }
        }
    }

    private @Nullable Permits acquire(Pull pull, long from, long max) {
        PullRequestHeader header = pull.header();
        return pacer.acquire(
                new PollPacer.Poll(
                        pull.channel(),
                        header.consumerGroup(),
                        header.topic(),
                        Math.clamp(max - from, 1, Math.max(1, header.maxMsgNums())),
                        pull.deadlineNs()),
                later -> {
                    if (later.messages() == 0) {
                        responder.respondEmpty(pull, from);
                    } else {
                        wake(List.of(new Held(pull.with(later, false), from)));
                    }
                });
    }

    private void standBy(Pull pull, long from) {
        if (!standby.hold(new Held(pull.held(), from))) {
            responder.respondEmpty(pull, from);
        }
    }

    private void await(Pull pull, long from) {
        if (!hold(pull, from)) {
            responder.respondEmpty(pull, from);
        }
    }

    private void deliver(Pull pull, long from, long max, Permits permits) {
        MemberFilters members =
                sessions.filters(pull.header().consumerGroup(), pull.header().topic());
        PullResponder.Found found =
                PullResponder.find(pull, members, from, max, permits.messages());
        permits.settle(found.read().count());
        if (context.replica().isObsolete()) {
            // This pull has been waiting since before the site lost its role. Marking the log as
            // stale applies the records that the other site never confirmed.
            found.body().release();
            responder.respond(pull, ResponseCode.PULL_RETRY_IMMEDIATELY, from);
            return;
        }
        long next = found.read().nextOffset();
        context.traffic()
                .skipped(
                        pull.header().consumerGroup(),
                        SkippedMessages.count(pull.queue(), from, found.read()));
        sessions.redelivery().delivered(pull.header().consumerGroup(), pull.queueKey(), from, next);
        if (found.read().count() > 0) {
            acknowledgements.delivered(
                    pull.channel(),
                    pull.header().consumerGroup(),
                    pull.queueKey(),
                    from,
                    next,
                    found.read().count());
            responder.respondFound(pull, found, max);
            return;
        }
        found.body().release();
        if (next == from && members.differ()) {
            members.reportBlocked(pull.header().consumerGroup(), pull.header().topic(), alarms);
            standBy(pull, from);
        } else if (!pull.isHeld() || next != pull.queue().nextOffset() || !hold(pull, next)) {
            responder.respond(pull, ResponseCode.PULL_RETRY_IMMEDIATELY, next);
        }
    }

    /**
     * Holds a pull until a message arrives at the given offset.
     *
     * @return false if it cannot be held and the caller must respond now
     */
    private boolean hold(Pull pull, long offset) {
        if (!held.hold(new Held(pull.held(), offset))) {
            return false;
        }
        if (pull.queue().nextOffset() > offset) {
            // A message arrived between the queue check and the hold, so its wake-up may have
            // missed this pull.
            arrived(pull.queueKey());
        }
        return true;
    }

    private void timeOut(Held expired) {
        responder.respondEmpty(expired.pull(), expired.offset());
    }
}
