package io.waystation.broker.group.state;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.ReadersEntry;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.Subscription;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.GroupName;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The applied {@linkplain ReadersEntry readers of the other broker groups}. It is changed only on
 * the group's executor, and all but {@link #count} may be read on any thread.
 */
public final class ReaderState {
    private static final int DIGEST_LENGTH = 32;

    private final Map<GroupName, Integer> listedTopics = new ConcurrentHashMap<>();

    /** The consumer groups by broker group and topic. */
    private final Map<GroupName, Map<String, Set<String>>> readers = new ConcurrentHashMap<>();

    private int count;

    /** Returns the {@link ReadersEntry#listedTopic} of each broker group. */
    public Map<GroupName, Integer> listedTopics() {
        return Collections.unmodifiableMap(listedTopics);
    }

    /**
     * Returns the broker groups that have not listed their readers since a topic was created here.
     * A retry topic waits for none, because its only reader is known from its name.
     */
    public List<GroupName> awaitedBy(TopicSettings topic) {
        return listedTopics.entrySet().stream()
                .filter(each -> each.getValue() < topic.number() && !Names.isRetry(topic.name()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns a new set of the consumer groups that read a topic in any other broker group. */
    public Set<String> ofTopic(String topic) {
        Set<String> groups = new HashSet<>();
        readers.values().forEach(each -> groups.addAll(each.getOrDefault(topic, Set.of())));
        return groups;
    }

    /** Returns the readers of one broker group. */
    public Stream<Subscription> of(GroupName source) {
        return readers.getOrDefault(source, Map.of()).entrySet().stream()
                .flatMap(ReaderState::subscriptions);
    }

    /** Returns the readers of all other broker groups, once for each group that has them. */
    public Stream<Subscription> all() {
        return readers.keySet().stream().flatMap(this::of);
    }

    /** Returns the topics that have readers, once for each broker group that has them. */
    public Stream<String> topics() {
        return readers.values().stream().flatMap(each -> each.keySet().stream());
    }

    public int count() {
        return count;
    }

    void load(StateTable table) {
        StateKeys.scan(
                table,
                StateKeys.LISTED_TOPIC,
                (key, value) -> listedTopics.put(source(key, 0), ByteBuffer.wrap(value).getInt()));
        StateKeys.scan(
                table,
                StateKeys.READER,
                (key, value) ->
                        add(
                                source(key, DIGEST_LENGTH),
                                Subscription.decode(ByteBuffer.wrap(value))));
    }

    void apply(ByteBuffer body, StateChanges changes) {
        ReadersEntry entry = ReadersEntry.decode(body);
        GroupName source = entry.source();
        for (Subscription reader : entry.added()) {
            add(source, reader);
            changes.put(key(source, reader), value(reader));
        }
        for (Subscription reader : entry.withdrawn()) {
            remove(source, reader);
            changes.delete(key(source, reader));
        }
        byte[] key = StateKeys.named(StateKeys.LISTED_TOPIC, source.value());
        if (entry.listedTopic() == ReadersEntry.FORGOTTEN) {
            listedTopics.remove(source);
            changes.delete(key);
        } else {
            listedTopics.put(source, entry.listedTopic());
            changes.put(
                    key, ByteBuffer.allocate(Integer.BYTES).putInt(entry.listedTopic()).array());
        }
    }

    private void add(GroupName source, Subscription reader) {
        Set<String> groups =
                readers.computeIfAbsent(source, _ -> new ConcurrentHashMap<>())
                        .computeIfAbsent(reader.topic(), _ -> ConcurrentHashMap.newKeySet());
        count += groups.add(reader.consumerGroup()) ? 1 : 0;
    }

    private void remove(GroupName source, Subscription reader) {
        Map<String, Set<String>> byTopic = readers.getOrDefault(source, Map.of());
        Set<String> groups = byTopic.get(reader.topic());
        if (groups != null && groups.remove(reader.consumerGroup())) {
            count--;
            if (groups.isEmpty()) {
                byTopic.remove(reader.topic());
            }
        }
    }

    private static Stream<Subscription> subscriptions(Map.Entry<String, Set<String>> ofTopic) {
        return ofTopic.getValue().stream().map(group -> new Subscription(ofTopic.getKey(), group));
    }

    private static GroupName source(byte[] key, int suffixLength) {
        return new GroupName(
                new String(key, 1, key.length - 1 - suffixLength, StandardCharsets.UTF_8));
    }

    /** The key holds a digest, because the three names together can exceed the length of a key. */
    private static byte[] key(GroupName source, Subscription reader) {
        byte[] prefix = StateKeys.named(StateKeys.READER, source.value());
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(value(reader));
            return ByteBuffer.allocate(prefix.length + DIGEST_LENGTH)
                    .put(prefix)
                    .put(digest)
                    .array();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java runtime has SHA-256", e);
        }
    }

    private static byte[] value(Subscription reader) {
        ByteBuffer value = ByteBuffer.allocate(reader.length());
        reader.encode(value);
        return value.array();
    }
}
