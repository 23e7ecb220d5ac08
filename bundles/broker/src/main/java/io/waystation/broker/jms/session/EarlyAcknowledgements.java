package io.waystation.broker.jms.session;

import io.waystation.broker.jms.request.ClientLink;
import io.waystation.broker.jms.store.Rows;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Keeps the delivery ids that clients write to their acknowledgement sockets, ahead of their {@code
 * ACKNOWLEDGE} requests. They are only in memory, and take effect only if the connection ends
 * before that request arrives. See docs/design/jms.md.
 */
final class EarlyAcknowledgements {
    private final Rows rows;
    private final Deliveries deliveries;
    private final Map<ClientConnection, Source> sources = new LinkedHashMap<>();

    /** A connection's latest acknowledgement socket. */
    private static final class Source {
        final ClientLink link;

        /** The acknowledged deliveries that the connection still holds. */
        final Set<Long> ids = new HashSet<>();

        long count;

        Source(ClientLink link) {
            this.link = link;
        }

        void collect(ClientConnection connection) {
            for (long id : link.takeAcknowledged()) {
                count++;
                if (connection.deliveries.containsKey(id)) {
                    ids.add(id);
                }
            }
        }
    }

    EarlyAcknowledgements(Rows rows, Deliveries deliveries) {
        this.rows = rows;
        this.deliveries = deliveries;
    }

    void open(ClientConnection connection, ClientLink link) {
        Source source = new Source(link);
        Source former = sources.put(connection, source);
        if (former != null) {
            former.collect(connection);
            former.link.close();
            source.ids.addAll(former.ids);
        }
    }

    /** Reads all sockets. Call it often, because they are not read otherwise. */
    void collect() {
        sources.entrySet()
                .removeIf(entry -> {
                    ClientConnection connection = entry.getKey();
                    Source source = entry.getValue();
                    boolean hasEnded = !source.link.isOpen();
                    source.collect(connection);
                    source.ids.removeIf(id -> !connection.deliveries.containsKey(id));
                    return hasEnded && source.ids.isEmpty();
                });
    }

    /** Returns how many ids have arrived on a connection's socket, unless that is closed. */
    OptionalLong countOf(ClientConnection connection) {
        Source source = sources.get(connection);
        return source != null && source.link.isOpen()
                ? OptionalLong.of(source.count)
                : OptionalLong.empty();
    }

    /** Acknowledges what a connection has named, before its other deliveries are returned. */
    void apply(ClientConnection connection) {
        Source source = sources.remove(connection);
        if (source == null) {
            return;
        }
        source.collect(connection);
        source.link.close();
        long[] ids = source.ids.stream().mapToLong(id -> id).sorted().toArray();
        for (Delivery delivery : deliveries.detach(connection, ids)) {
            deliveries.end(delivery, Deliveries.Outcome.ACKNOWLEDGED);
            rows.checkpoint();
        }
    }

    void closeLinks() {
        sources.values().forEach(source -> source.link.close());
    }
}
