package io.waystation.management.core.merge;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.Sha256;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One site's items of a section, with their versions and the tombstones of removed ones. Not
 * thread-safe.
 *
 * <p>The versions are stored and sent as one text: the baseline, and then {@code id=version} for
 * each item, separated by spaces. An id is the hash of the item's key, which bounds the text's
 * size.
 */
public final class VersionedItems {
    /**
     * The number of tombstones that are kept after the other site has applied them, in case it is
     * rolled back.
     */
    static final int APPLIED_TOMBSTONES_MAX = 5_000;

    private static final int HASH_BYTES = 8;

    private static final Comparator<ItemVersion> BY_TIME =
            Comparator.comparingLong(ItemVersion::changedMs).thenComparing(ItemVersion::digest);

    private final Map<String, ItemVersion> versions = new TreeMap<>();
    private final Map<String, String> keysById = new HashMap<>();
    private final Map<String, String> items;

    /**
     * Identifies the values from which the versions count. A higher baseline replaces a lower one.
     */
    private long baseline;

    private VersionedItems(long baseline, Map<String, String> items) {
        this.baseline = baseline;
        this.items = new TreeMap<>(items);
        items.keySet().forEach(key -> keysById.put(hash(key), key));
    }

    /** Starts counting changes from the given items. */
    public static VersionedItems start(long baseline, Map<String, String> items) {
        VersionedItems started = new VersionedItems(baseline, items);
        items.forEach((key, value) ->
                started.versions.put(hash(key), new ItemVersion(0, 0, hash(value))));
        return started;
    }

    /**
     * Combines items with the text of their {@link #versions}.
     *
     * @throws ManagementException INVALID if the text is malformed
     */
    public static VersionedItems parse(String versions, Map<String, String> items) {
        try {
            String[] words = versions.split(" ", -1);
            VersionedItems parsed = new VersionedItems(Long.parseLong(words[0]), items);
            Stream.of(words)
                    .skip(1)
                    .map(word -> word.split("=", 2))
                    .forEach(pair -> parsed.versions.put(pair[0], ItemVersion.parse(pair[1])));
            return parsed;
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw Reason.INVALID
                    .because(
                            "SITE_VERSIONS_FORMAT",
                            "The versions of the shared settings have an unknown format. Run the"
                                    + " same release at both sites, or pair them again")
                    .causedBy(e);
        }
    }

    public long baseline() {
        return baseline;
    }

    public String versions() {
        StringBuilder text = new StringBuilder().append(baseline);
        versions.forEach(
                (id, version) -> text.append(' ').append(id).append('=').append(version.text()));
        return text.toString();
    }

    public Map<String, String> items() {
        return new TreeMap<>(items);
    }

    /** Gives a new version to each item that this site has added, changed or removed. */
    public void recordChanges(long nowMs) {
        keysById.keySet().forEach(id -> versions.putIfAbsent(id, ItemVersion.NONE));
        versions.replaceAll((id, version) -> version.with(hash(value(id)), nowMs));
    }

    /**
     * Adopts the other site's changes. Both sides must have recorded theirs.
     *
     * @param isMirrored whether an item follows the other site, by key
     */
    public void merge(VersionedItems other, MergeRules rules, Predicate<String> isMirrored) {
        if (other.baseline < baseline) {
            return;
        }
        keysById.putAll(other.keysById);
        // Neither site knows the key of an item that both have removed.
        Predicate<String> follows =
                id -> !keysById.containsKey(id) || isMirrored.test(keysById.get(id));
        if (other.baseline > baseline) {
            baseline = other.baseline;
            versions.keySet().removeIf(follows);
            items.keySet().removeIf(isMirrored);
        }
        other.versions.forEach((id, version) -> {
            if (follows.test(id)) {
                mergeItem(id, version.swapped(), other.value(id), rules);
            }
        });
        dropOldTombstones(other);
    }

    private void mergeItem(String id, ItemVersion theirs, String theirValue, MergeRules rules) {
        ItemVersion own = versions.get(id);
        String key = keysById.getOrDefault(id, "");
        String value;
        if (own == null || theirs.supersedes(own) || theirValue.equals(value(id))) {
            value = theirValue;
        } else if (own.supersedes(theirs)) {
            return;
        } else {
            value =
                    BY_TIME.compare(own, theirs) < 0
                            ? resolve(rules, key, value(id), theirValue)
                            : resolve(rules, key, theirValue, value(id));
        }
        versions.put(id, own == null ? theirs : own.join(theirs, hash(value)));
        items.compute(key, (_, _) -> value.isEmpty() ? null : value);
    }

    private static String resolve(MergeRules rules, String key, String earlier, String later) {
        return earlier.isEmpty() || later.isEmpty()
                ? rules.resolveRemoval(key, earlier, later)
                : rules.resolve(key, earlier, later);
    }

    private void dropOldTombstones(VersionedItems other) {
        versions.entrySet().stream()
                .filter(each -> each.getValue().isTombstone())
                .sorted(Map.Entry.comparingByValue(BY_TIME.reversed()))
                .skip(APPLIED_TOMBSTONES_MAX)
                .map(Map.Entry::getKey)
                .filter(id -> other.value(id).isEmpty())
                .toList()
                .forEach(versions::remove);
    }

    private String value(String id) {
        return items.getOrDefault(keysById.getOrDefault(id, ""), MergeRules.REMOVED);
    }

    private static String hash(String text) {
        return text.isEmpty()
                ? ""
                : Base64.getEncoder()
                        .withoutPadding()
                        .encodeToString(Arrays.copyOf(sha256(text), HASH_BYTES));
    }

    /** Returns the SHA-256 hash of a text's UTF-8 form. */
    public static byte[] sha256(String text) {
        return Sha256.newDigest().digest(text.getBytes(StandardCharsets.UTF_8));
    }
}
