package io.waystation.broker.jms.store;

import io.waystation.broker.group.jms.JmsLog;
import io.waystation.internal.store.EntryReader;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads the committed JMS rows and payloads, without the master's uncommitted changes. Unlike the
 * rest of this package it is thread-safe. Consecutive calls may see different states.
 */
public final class CommittedRows implements RowSource {
    private final JmsLog log;

    CommittedRows(JmsLog log) {
        this.log = log;
    }

    public @Nullable Row get(byte[] key) {
        return Row.find(log.state(), key);
    }

    @Override
    public List<Row> scan(byte[] prefix, byte[] from, int limit) {
        List<Row> found = new ArrayList<>();
        log.state().scan(prefix, from, limit, (key, value) -> found.add(new Row(key, value)));
        return found;
    }

    /** Opens a reader for the headers of many messages. It is confined to the calling thread. */
    public Headers openHeaders() {
        return new Headers(log.openEntries());
    }

    /** Reads envelopes without their bodies. */
    public final class Headers implements AutoCloseable {
        private final EntryReader entries;

        private Headers(EntryReader entries) {
            this.entries = entries;
        }

        /** Returns null if the payload is damaged, deleted or just being relocated. */
        public @Nullable JmsFields of(long payload) {
            JmsFields original = at(payload);
            Row moved = original == null ? get(Table.RELOCATED.key(payload)) : null;
            return moved == null ? original : at(moved.number());
        }

        private @Nullable JmsFields at(long position) {
            return JmsLog.readPayload(
                    entries, position, bytes -> JmsFields.decodeWithout(JmsField.BODY, bytes));
        }

        @Override
        public void close() {
            entries.close();
        }
    }
}
