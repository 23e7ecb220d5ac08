package io.waystation.broker.site;

import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.jms.store.Table;
import io.waystation.spi.access.SystemGroups;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.site.SiteGroup.Content;
import io.waystation.spi.store.GroupStore;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Determines whether users have stored anything in a replica. Reads from disk. */
record LogContent(GroupStore store, GroupView view) {
    Content classify() {
        LogBounds bounds = store.log().bounds();
        for (long index = bounds.firstIndex(); index <= bounds.lastIndex(); index++) {
            if (mayHoldMessage(store.log().read(index))) {
                return Content.MESSAGES;
            }
        }
        boolean isTrimmed = store.log().bounds().startPosition() > 0;
        if (isTrimmed && stateShowsMessages()) {
            return Content.MESSAGES;
        }
        return isTrimmed || hasDefinitions() ? Content.DEFINITIONS : Content.NONE;
    }

    private static boolean mayHoldMessage(@Nullable LogFrame frame) {
        if (frame == null || frame.kind() != FrameKind.RECORD) {
            return frame == null;
        }
        BatchRecord record = BatchRecord.of(frame.payload());
        return IntStream.of(
                        EntryKind.MESSAGE, EntryKind.TIMER, EntryKind.HALF, EntryKind.JMS_PAYLOAD)
                .anyMatch(record::contains);
    }

    private boolean stateShowsMessages() {
        return view.topics().stream().anyMatch(this::hasUsedQueue)
                || hasRows(
                        new byte[] {StateKeys.TIMER},
                        new byte[] {StateKeys.HALF},
                        Table.PAYLOAD.key());
    }

    private boolean hasUsedQueue(TopicSettings topic) {
        return IntStream.range(0, Math.max(topic.readQueues(), topic.writeQueues()))
                .anyMatch(id -> view.queue(topic, id).nextOffset() > 0);
    }

    private boolean hasDefinitions() {
        return !view.topics().isEmpty()
                || view.groups().stream().anyMatch(group -> !SystemGroups.contains(group.name()))
                || hasRows(Table.DESTINATION.key(), Table.BRANCH.key());
    }

    private boolean hasRows(byte[]... prefixes) {
        AtomicBoolean isFound = new AtomicBoolean();
        Stream.of(prefixes)
                .forEach(
                        prefix ->
                                store.state()
                                        .scan(
                                                prefix,
                                                prefix,
                                                (_, _) -> {
                                                    isFound.set(true);
                                                    return false;
                                                }));
        return isFound.get();
    }
}
