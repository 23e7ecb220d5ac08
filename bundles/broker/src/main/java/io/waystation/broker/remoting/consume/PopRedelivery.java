package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.OffsetCommands;
import io.waystation.broker.group.pop.PopCommands;
import io.waystation.broker.group.pop.PopExpired;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.limits.SetAside;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.RetryDraft;
import io.waystation.wire.message.DeadLetterCause;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/**
 * Redelivers messages that were popped but not acknowledged in time. It copies them to the retry
 * topic of their consumer group and topic or, after the group's retry limit, to its dead-letter
 * topic. Thread-safe.
 */
public final class PopRedelivery {
    private static final Logger LOG = LoggerFactory.getLogger(PopRedelivery.class);

    /**
     * The lifetime of the alarm for a failed redelivery. It is longer than the interval between
     * redelivery attempts, each of which renews the alarm.
     */
    private static final long ALARM_MS = 30_000;

    private final BrokerContext context;
    private final GroupAlarms alarms;
    private final PopCommands popCommands;
    private final OffsetCommands offsetCommands;
    private final RedeliveryQueue queue = new RedeliveryQueue();

    public PopRedelivery(
            BrokerContext context,
            GroupAlarms alarms,
            PopCommands popCommands,
            OffsetCommands offsetCommands) {
        this.offsetCommands = offsetCommands;
        this.context = context;
        this.alarms = alarms;
        this.popCommands = popCommands;
    }

    /**
     * Queues an expired POP delivery for redelivery. The group engine reports it repeatedly until
     * it is acknowledged or redelivered.
     */
    public void expired(PopExpired expired) {
        queue.add(expired);
        resume();
    }

    private void resume() {
        queue.ensureWorker(() -> context.readers().execute(this::drain));
    }

    private void drain() {
        for (PopExpired next = queue.next(); next != null; next = queue.next()) {
            if (context.replica().isMaster()) {
                redeliverOrReport(next);
            }
        }
    }

    private void redeliverOrReport(PopExpired expired) {
        try {
            redeliver(expired);
        } catch (RuntimeException e) {
            LOG.debug("Failed to redeliver {}", expired, e);
            report(expired.receipt().group(), e.toString());
        }
    }

    private void report(String group, String cause) {
        alarms.ofMaster().raise(SetAside.popRetry(group, cause), ALARM_MS);
    }

    private void redeliver(PopExpired expired) {
        PopReceipt receipt = expired.receipt();
        if (context.view().deletions().hasQueue(receipt.queue())) {
            // Committing the offset ends the open deliveries without acknowledging them, so their
            // messages are delivered again if the topic is undeleted.
            offsetCommands.updateOffsetAsync(
                    receipt.group(),
                    receipt.queue(),
                    context.view().offset(receipt.group(), receipt.queue()));
            return;
        }
        StoredMessage stored =
                context.view().isLiveOrUndeletable(receipt.queue())
                        ? RetryDraft.read(context.view().queue(receipt.queue()), receipt.offset())
                        : null;
        if (stored == null) {
            // Retention has deleted the message, or its topic was deleted. Nothing can be
            // redelivered, so acknowledge the delivery.
            popCommands.acknowledge(receipt.group(), List.of(receipt), new DiscardReply());
        } else {
            SendCommand retry = message(expired, stored);
            queue.started(receipt, stored.totalSize());
            popCommands.replace(receipt, retry);
        }
    }

    private SendCommand message(PopExpired expired, StoredMessage stored) {
        String group = expired.receipt().group();
        boolean isDead =
                expired.isDead()
                        || (expired.isAttempt() && stored.reconsumeTimes() >= retriesMax(group));
        PropertiesWriter properties =
                RetryDraft.properties(stored, isDead ? DeadLetterCause.NOT_ACKNOWLEDGED : null);
        if (!MessageProperties.has(stored.propertiesBytes(), PropertyName.FIRST_POP_TIME)) {
            properties.put(
                    PropertyName.FIRST_POP_TIME, String.valueOf(expired.receipt().popTimeMs()));
        }
        String topic = isDead ? Names.deadLetterTopic(group) : retryTopic(group, stored.topic());
        int times = stored.reconsumeTimes() + (expired.isAttempt() ? 1 : 0);
        MessageDraft draft = RetryDraft.of(stored, topic, properties, times);
        return new Replacement(expired.receipt(), topic, isDead ? 0 : retryQueueId(stored), draft);
    }

    /** A retry keeps its priority, which is its queue even if it has no such property. */
    private int retryQueueId(StoredMessage stored) {
        TopicSettings topic = context.view().topic(stored.topic());
        return topic != null && topic.isPriority()
                ? Math.min(stored.queueId(), topic.queues() - 1)
                : SendCommand.ANY_QUEUE;
    }

    private static String retryTopic(String group, String topic) {
        return Names.isRetry(topic) ? topic : Names.popRetryTopicV2(group, topic);
    }

    private int retriesMax(String group) {
        ConsumerGroupSettings settings = context.view().group(group);
        return (settings == null ? ConsumerGroupSettings.defaults(group) : settings).retriesMax();
    }

    private final class Replacement extends SendCommand {
        private final PopReceipt receipt;

        Replacement(PopReceipt receipt, String topic, int queueId, MessageDraft draft) {
            super(topic, queueId, 1, List.of(draft));
            this.receipt = receipt;
        }

        @Override
        public void committed() {
            queue.finished(receipt);
            resume();
            LOG.debug("Moved an unacknowledged message to {}", topic());
        }

        @Override
        public void refused(Refusal refusal) {
            queue.finished(receipt);
            resume();
            LOG.debug("Failed to move a message to {}: {}", topic(), refusal.text());
            if (refusal.reason() == Refusal.Reason.NO_PERMISSION
                    || refusal.reason() == Refusal.Reason.INVALID) {
                report(receipt.group(), refusal.text());
            }
        }
    }

    private static final class DiscardReply implements Reply<Integer> {
        @Override
        public void done(Integer settled) {
            LOG.warn("An unacknowledged message no longer exists");
        }

        @Override
        public void refused(Refusal refusal) {
            LOG.debug("Failed to discard a delivery: {}", refusal.text());
        }
    }
}
