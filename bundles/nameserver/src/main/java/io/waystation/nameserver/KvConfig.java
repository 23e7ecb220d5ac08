package io.waystation.nameserver;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Key-value settings that RocketMQ's tools store at each name server, such as the order of a
 * topic's queues. Thread-safe: reads never block, and changes block until they are durable.
 */
final class KvConfig implements NodeAlarmSource {
    static final int ENTRIES_MAX = 10_000;
    static final int TEXT_LENGTH_MAX = 4096;

    /**
     * The maximum number of characters in all entries together. It is limited because each change
     * rewrites the file.
     */
    static final int TOTAL_LENGTH_MAX = 4 << 20;

    /** The namespace that holds each topic's {@code orderTopicConf}. */
    static final String ORDER_NAMESPACE = "ORDER_TOPIC_CONFIG";

    private static final Logger LOG = LoggerFactory.getLogger(KvConfig.class);
    private static final long ALARM_NS = TimeUnit.HOURS.toNanos(1);
    private static final String REMEDY = "Delete unused ones with 'mqadmin deleteKvConfig'.";
    private static final SharedLimit ENTRIES =
            new SharedLimit("key-value settings", ENTRIES_MAX, REMEDY);
    private static final SharedLimit LENGTH =
            new SharedLimit("characters of key-value settings", TOTAL_LENGTH_MAX, REMEDY);

    private final @Nullable KvFile file;
    private final long loadedNs = System.nanoTime();
    private final List<ReplicaAlarm> damage;
    private final Map<KvFile.Key, String> entries = new ConcurrentHashMap<>();
    private final AtomicInteger totalLength = new AtomicInteger();

    /** Creates a configuration that is kept in memory only. */
    KvConfig() {
        file = null;
        damage = List.of();
    }

    /** Loads the configuration from a file, if it exists. */
    KvConfig(Path path) {
        file = new KvFile(path);
        KvFile.Content content = file.read();
        content.entries().forEach(this::apply);
        damage = content.isDamaged() ? List.of(damageAlarm(file)) : List.of();
    }

    private static ReplicaAlarm damageAlarm(KvFile file) {
        String message =
                "The name server's key-value settings were damaged, and some may be lost. The old file is kept as %s. Check the disk, and set them again with 'mqadmin updateKvConfig'."
                        .formatted(file.damagedCopy());
        LOG.error("{}", message);
        return new ReplicaAlarm("FILE_DAMAGED", "nameserver-kv", 0, message);
    }

    /**
     * Returns an alarm for each limit that is nearly reached and, for an hour after loading, one if
     * the file was damaged.
     */
    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms =
                new ArrayList<>(System.nanoTime() - loadedNs < ALARM_NS ? damage : List.of());
        ENTRIES.alarm(entries.size()).ifPresent(alarms::add);
        LENGTH.alarm(totalLength.get()).ifPresent(alarms::add);
        return alarms;
    }

    /**
     * Stores an entry durably.
     *
     * @throws WireException if a limit is exceeded or the file cannot be written
     */
    synchronized void put(String namespace, String key, String value) {
        checkLength("namespace", namespace);
        checkLength("key", key);
        checkLength("value", value);
        KvFile.Key name = new KvFile.Key(namespace, key);
        String before = entries.get(name);
        if ((before == null && entries.size() >= ENTRIES_MAX)
                || totalLength.get() - length(name, before) + length(name, value)
                        > TOTAL_LENGTH_MAX) {
            throw new WireException(
                    ResponseCode.SYSTEM_ERROR,
                    "the name server keeps at most %d configuration entries and %d characters"
                            .formatted(ENTRIES_MAX, TOTAL_LENGTH_MAX));
        }
        change(name, value);
    }

    @Nullable String get(String namespace, String key) {
        return entries.get(new KvFile.Key(namespace, key));
    }

    synchronized void delete(String namespace, String key) {
        change(new KvFile.Key(namespace, key), null);
    }

    /** Returns a copy of a namespace's entries. */
    NavigableMap<String, String> entries(String namespace) {
        NavigableMap<String, String> found = new TreeMap<>();
        entries.forEach((name, value) -> {
            if (name.namespace().equals(namespace)) {
                found.put(name.key(), value);
            }
        });
        return found;
    }

    private void change(KvFile.Key name, @Nullable String value) {
        if (file != null && !Objects.equals(value, entries.get(name))) {
            Map<KvFile.Key, String> next = new HashMap<>(entries);
            next.compute(name, (same, before) -> value);
            file.write(next);
        }
        apply(name, value);
    }

    private void apply(KvFile.Key name, @Nullable String value) {
        String before = value == null ? entries.remove(name) : entries.put(name, value);
        totalLength.addAndGet(length(name, value) - length(name, before));
    }

    private static int length(KvFile.Key name, @Nullable String value) {
        return value == null ? 0 : name.namespace().length() + name.key().length() + value.length();
    }

    private static void checkLength(String field, String text) {
        if (text.isEmpty() || text.length() > TEXT_LENGTH_MAX) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "field '" + field + "' must have 1 to " + TEXT_LENGTH_MAX + " characters");
        }
    }
}
