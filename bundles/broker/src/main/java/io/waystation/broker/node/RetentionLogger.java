package io.waystation.broker.node;

import io.waystation.broker.group.retention.RetentionListener;
import io.waystation.broker.group.retention.TrimSummary;
import io.waystation.spi.GroupName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;

/** Logs a message when retention trims a group's log. */
record RetentionLogger(GroupName group) implements RetentionListener {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    @Override
    public void onTrimmed(TrimSummary trimmed) {
        LOG.info(
                "Group {}: {} are deleted because of {}, which frees {} bytes",
                group,
                trimmed.keptFromMs() == TrimSummary.BY_TOPIC
                        ? "the oldest messages of some topics"
                        : trimmed.keptFromMs() < 0
                                ? "all messages"
                                : "messages from before "
                                        + Instant.ofEpochMilli(trimmed.keptFromMs()),
                trimmed.causes(),
                trimmed.bytes());
    }
}
