package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.PopFilter;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pop.PopCommand;
import io.waystation.broker.group.pop.PopCommands;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.header.FilterRule;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Keeps the filter of each consumer group, and reports its changes
 * (docs/design/clients.md#consumer-groups). Each request names its own filter, so a single mistyped
 * one could skip the group's whole backlog. Thread-safe.
 */
public final class FilterChanges {
    private static final String ALARM = "FILTER_CHANGED";
    private static final long ALARM_MS = TimeUnit.HOURS.toMillis(1);

    /** Further consumer groups and topics get no stored filter. */
    private static final int FILTERS_MAX = 100_000;

    /** The group's next request stores a filter that was refused. */
    private static final Completion UNANSWERED =
            new Completion() {
                @Override
                public void committed() {}

                @Override
                public void refused(Refusal refusal) {}
            };

    private final BrokerContext context;
    private final Sessions sessions;
    private final PopCommands commands;
    private final ReplicaAlarms alarms;

    /** By consumer group. A further change does not replace its alarm, whose time is earlier. */
    private final Map<String, Long> quietUntilMs = new ConcurrentHashMap<>();

    public FilterChanges(
            BrokerContext context, Sessions sessions, PopCommands commands, ReplicaAlarms alarms) {
        this.sessions = sessions;
        this.context = context;
        this.commands = commands;
        this.alarms = alarms;
    }

    /**
     * Applies a request's {@link FilterRule}. Call it before the request moves the group's offsets.
     *
     * @return false if the request asks for no messages; this method then responds to it
     * @throws WireException if the rule refuses the request
     */
    boolean admit(
            RemotingChannel client,
            RemotingCommand request,
            PopCommand.Parameters wanted,
            TopicSettings topic,
            SubscriptionData subscription) {
        FilterRule rule = FilterRule.of(request);
        boolean receives = wanted.messagesMax() > 0;
        PopFilter filter = filterOf(wanted.group(), topic, subscription);
        PopFilter stored = context.view().filters().of(wanted.group(), topic.number());
        Completion done = receives ? UNANSWERED : Refusals.responder(client, request);
        if (stored != null && stored.fingerprint() != filter.fingerprint()) {
            if (rule == FilterRule.KEEP || rule == FilterRule.ADOPT) {
                throw new WireException(
                        ResponseCode.SUBSCRIPTION_NOT_LATEST,
                        "consumer group %s reads topic %s with the filter '%s', not '%s'"
                                .formatted(
                                        filter.group(),
                                        topic.name(),
                                        stored.description(),
                                        filter.description()));
            }
            reportOnce(topic, stored, filter, client);
            commands.putFilter(filter, done);
        } else if (stored != null || !mayAddFilter()) {
            done.committed();
        } else if (rule != FilterRule.KEEP) {
            commands.putFilter(filter, done);
        } else if (receives) {
            throw new WireException(
                    ResponseCode.SUBSCRIPTION_NOT_EXIST, "the consumer group has no filter yet");
        } else {
            done.committed();
        }
        return receives;
    }

    /** Stores the filter of a member that pulls, so that an HTTP receive is compared with it. */
    void pulled(String group, TopicSettings topic, SubscriptionData subscription) {
        PopFilter filter = filterOf(group, topic, subscription);
        PopFilter stored = context.view().filters().of(group, topic.number());
        if (stored == null ? mayAddFilter() : stored.fingerprint() != filter.fingerprint()) {
            commands.putFilter(filter, UNANSWERED);
        }
    }

    /**
     * Stores whether the filters of a group's members differ, after a heartbeat. A later master
     * then knows that it has to wait for them.
     */
    public void announced(ConsumerData consumer) {
        // The first filter of a member that pops is stored by its request, which may be refused.
        boolean pops = consumer.consumeType().equals("CONSUME_POP");
        for (SubscriptionData subscription : consumer.subscriptions()) {
            TopicSettings topic = context.view().topic(subscription.topic());
            if (topic == null || !context.replica().isMaster()) {
                continue;
            }
            String group = consumer.groupName();
            PopFilter stored = context.view().filters().of(group, topic.number());
            boolean isDisputed = sessions.filters(group, topic.name()).differ();
            if (stored != null && stored.isDisputed() != isDisputed) {
                commands.putFilter(stored.disputed(isDisputed), UNANSWERED);
            } else if (stored == null && isDisputed && !pops) {
                pulled(group, topic, subscription);
            }
        }
    }

    private boolean mayAddFilter() {
        return commands.storesFilters() && context.view().filters().size() < FILTERS_MAX;
    }

    /** The order of tags and the spaces around them make no difference. */
    private PopFilter filterOf(String group, TopicSettings topic, SubscriptionData data) {
        String text =
                data.tags().isEmpty()
                        ? data.expression().strip()
                        : String.join("||", new TreeSet<>(data.tags()));
        return new PopFilter(
                group,
                topic.number(),
                KeyHash.of(data.expressionType(), text),
                Names.printable(text),
                sessions.filters(group, topic.name()).differ());
    }

    private void reportOnce(
            TopicSettings topic, PopFilter before, PopFilter after, RemotingChannel client) {
        long nowMs = context.clock().wallMs();
        if (nowMs < quietUntilMs.getOrDefault(after.group(), 0L)) {
            return;
        }
        quietUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
        quietUntilMs.put(after.group(), nowMs + ALARM_MS);
        report(
                after.group(),
                topic,
                "A client at %s changed the filter of consumer group %s on topic %s from '%s' to '%s'."
                        .formatted(
                                client.remoteAddress().getHostString(),
                                after.group(),
                                topic.name(),
                                before.description(),
                                after.description()));
    }

    private void report(String group, TopicSettings topic, String change) {
        long nowMs = context.clock().wallMs();
        long[] unread =
                IntStream.range(0, topic.readQueues())
                        .mapToLong(id -> context.view().queues().unreadFrom(group, topic, id))
                        .toArray();
        if (!context.readers()
                .execute(() -> raise(group, change + resetAdvice(topic, unread, nowMs)))) {
            raise(group, change);
        }
    }

    /** Reads the disk. */
    private String resetAdvice(TopicSettings topic, long[] unread, long nowMs) {
        long oldestMs = nowMs;
        for (int id = 0; id < unread.length; id++) {
            QueueIndex queue = context.view().queue(topic, id);
            long offset = Math.max(unread[id], queue.minOffset());
            long storedMs =
                    offset < queue.nextOffset()
                            ? OffsetProcessor.at(queue, offset, StoredMessage::storeTimestamp)
                            : -1;
            oldestMs = storedMs > 0 ? Math.min(oldestMs, storedMs) : oldestMs;
        }
        return " To receive what the new filter skips, reset the group to %s."
                .formatted(Instant.ofEpochMilli(oldestMs).truncatedTo(ChronoUnit.SECONDS));
    }

    private void raise(String group, String message) {
        alarms.raise(new ReplicaAlarm(ALARM, group, 0, message), ALARM_MS);
    }
}
