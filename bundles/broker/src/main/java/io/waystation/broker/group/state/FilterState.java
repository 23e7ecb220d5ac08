package io.waystation.broker.group.state;

import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.PopFilter;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The applied filters of the consumer groups that pop. The public methods are thread-safe. */
public final class FilterState {
    private final Map<Reader, PopFilter> filters = new ConcurrentHashMap<>();

    private record Reader(String group, int topic) {}

    FilterState() {}

    /** Returns the filter of a consumer group for a topic number, or null if it has none. */
    public @Nullable PopFilter of(String group, int topic) {
        return filters.get(new Reader(group, topic));
    }

    /** Returns each consumer group once for each topic in which its members' filters differ. */
    public Stream<String> disputedGroups() {
        return filters.values().stream().filter(PopFilter::isDisputed).map(PopFilter::group);
    }

    public int size() {
        return filters.size();
    }

    void load(StateTable table) {
        StateKeys.scan(table, StateKeys.POP_FILTER, (_, value) -> put(ByteBuffer.wrap(value)));
    }

    void apply(ByteBuffer body, StateChanges changes) {
        byte[] value = EntryCodec.bytes(body);
        changes.put(key(put(body)), value);
    }

    void removeIf(Predicate<PopFilter> isDeleted, StateChanges changes) {
        for (PopFilter filter : filters.values().stream().filter(isDeleted).toList()) {
            filters.remove(new Reader(filter.group(), filter.topic()));
            changes.delete(key(filter));
        }
    }

    private PopFilter put(ByteBuffer body) {
        PopFilter filter = PopFilter.decode(body);
        filters.put(new Reader(filter.group(), filter.topic()), filter);
        return filter;
    }

    private static byte[] key(PopFilter filter) {
        return StateKeys.queue(StateKeys.POP_FILTER, filter.group(), filter.topic());
    }
}
