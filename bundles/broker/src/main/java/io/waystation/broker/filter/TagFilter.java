package io.waystation.broker.filter;

import io.waystation.wire.body.SubscriptionData;

import java.util.Arrays;
import java.util.List;

/**
 * Passes messages by the hash of their tags; clients compare the tags themselves again. Immutable.
 */
final class TagFilter implements MessageFilter {
    private static final TagFilter ALL = new TagFilter(new int[0]);

    /** Sorted; empty: everything passes. */
    private final int[] hashes;

    private TagFilter(int[] hashes) {
        this.hashes = hashes;
    }

    static TagFilter of(SubscriptionData subscription) {
        List<Integer> hashes = subscription.tagHashes();
        if (hashes.isEmpty()) {
            return ALL;
        }
        int[] sorted = hashes.stream().mapToInt(Integer::intValue).toArray();
        Arrays.sort(sorted);
        return new TagFilter(sorted);
    }

    @Override
    public boolean test(int tagsHash) {
        return hashes.length == 0 || Arrays.binarySearch(hashes, tagsHash) >= 0;
    }
}
