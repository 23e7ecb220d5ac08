package io.waystation.migration.finish;

import io.waystation.client.Admin;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.CopyProperties;
import io.waystation.migration.move.StartOffsets;
import io.waystation.migration.remote.Backlog;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Reply;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.MigrationStore;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.StoredMessage;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Copies RocketMQ's unread dead letters with their ids and properties. Progress is stored after
 * each page, so a failure duplicates at most one page. Blocks. Not thread-safe.
 */
final class DeadLetterCopy {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterCopy.class);
    private static final int PAGE_MESSAGES = 32;

    private record Range(MessageQueue queue, long from, long to) {}

    private final Survey survey;
    private final Brokers source;
    private final Blockers blockers;
    private final List<Range> ranges = new ArrayList<>();
    private final long bodyBytesMax;
    private long copied;

    /** Finds the dead letters that are not copied yet, and reports those that cannot be. */
    DeadLetterCopy(Survey survey, Migration migration, Blockers blockers) {
        this.survey = survey;
        this.blockers = blockers;
        source = survey.at(Side.ROCKETMQ);
        Brokers own = survey.at(Side.WAYSTATION);
        bodyBytesMax =
                own.masters().keySet().stream()
                        .map(group -> own.settings(group).getOrDefault("maxMessageSize", "0"))
                        .mapToLong(Long::parseLong)
                        .min()
                        .orElseThrow();
        for (String topic : source.topics().keySet().stream().filter(Names::isDlqTopic).toList()) {
            Backlog backlog = survey.backlog(Side.ROCKETMQ, topic);
            backlog.queues().forEach((queue, offsets) -> find(queue, offsets, backlog, migration));
        }
    }

    private void find(
            MessageQueue queue, TopicOffset offsets, Backlog backlog, Migration migration) {
        long stored = migration.copied().getOrDefault(key(queue), 0L);
        // Progress beyond the end belongs to an earlier queue of this name.
        long done = Math.max(backlog.readByAll(queue), stored > offsets.maxOffset() ? 0 : stored);
        long from = Math.max(offsets.minOffset(), done);
        if (from >= offsets.maxOffset()) {
            return;
        }
        Reply first = source.pull(queue, from, 1);
        if (first.isSuccess() && first.body().length > 0) {
            // A copy stops at a letter that is too large, so the next preview names it.
            StoredMessage letter = new StoredMessage().wrap(ByteBuffer.wrap(first.body()), 0);
            if (letter.bodyLength() > bodyBytesMax) {
                boolean _ = addTooLarge(queue, letter);
            }
            ranges.add(new Range(queue, from, offsets.maxOffset()));
        } else {
            blockers.add(
                    "dead-letters:" + queue.topic(),
                    Text.of(
                            "MIGRATION_DEAD_LETTERS_UNREADABLE",
                            "The dead letters in {0} cannot be read, and remain at RocketMQ. Make"
                                    + " that topic readable there (perm 6), also for the"
                                    + " migration's keys",
                            queue.topic()));
        }
    }

    /** Returns whether the operator has waived such letters. */
    private boolean addTooLarge(MessageQueue queue, StoredMessage letter) {
        return blockers.add(
                "large-dead-letters:" + queue.topic(),
                Text.of(
                        "MIGRATION_DEAD_LETTER_TOO_LARGE",
                        "A dead letter in {0} has {1} bytes, and would remain at RocketMQ. Raise"
                                + " broker.message.bytesMax, which is {2}",
                        queue.topic(),
                        letter.bodyLength(),
                        bodyBytesMax));
    }

    long total() {
        return ranges.stream().mapToLong(range -> range.to - range.from).sum();
    }

    long copied() {
        return copied;
    }

    /**
     * Copies for about the given time at most, and until it finds a blocker. Returns whether all
     * are copied.
     */
    boolean run(Admin admin, MigrationStore store, Duration time) {
        long deadlineNs = System.nanoTime() + time.toNanos();
        String group =
                survey.at(Side.WAYSTATION).masters().keySet().stream()
                        .min(Comparator.comparing(name -> admin.topicsOf(name).weakness()))
                        .orElseThrow();
        for (Range range : ranges) {
            for (long offset = range.from; offset < range.to; ) {
                if (System.nanoTime() - deadlineNs > 0 || !blockers.obstacles().isEmpty()) {
                    return false;
                }
                long next = copyPage(admin, range.queue, offset, group);
                if (offset == range.from) {
                    // The first copy may have created the topic, whose end a handler would start
                    // at.
                    new StartOffsets(survey).create(List.of(range.queue.topic()));
                }
                store.update(now -> now.withCopied(key(range.queue), next));
                offset = next;
            }
        }
        return true;
    }

    /** Returns the offset at which to continue. */
    private long copyPage(Admin admin, MessageQueue queue, long offset, String group) {
        Reply reply = source.pull(queue, offset, PAGE_MESSAGES);
        long next = reply.number("nextBeginOffset");
        if (next <= offset || reply.body().length == 0) {
            throw reply.malformed();
        }
        MessageQueue target = new MessageQueue(queue.topic(), group, 0);
        ByteBuffer page = ByteBuffer.wrap(reply.body());
        StoredMessage letter = new StoredMessage();
        for (int at = 0; at < page.limit(); at += letter.totalSize()) {
            if (letter.wrap(page, at).bodyLength() <= bodyBytesMax) {
                admin.sendAgain(Cluster.CONSOLE_GROUP, target, letter, CopyProperties.of(letter));
                copied++;
            } else if (addTooLarge(queue, letter)) {
                LOG.warn(
                        "The dead letter at offset {} of {} is too large, and remains at RocketMQ",
                        letter.queueOffset(),
                        key(queue));
            } else {
                return letter.queueOffset();
            }
        }
        return next;
    }

    private static String key(MessageQueue queue) {
        return queue.topic() + " " + queue.brokerName() + " " + queue.queueId();
    }
}
