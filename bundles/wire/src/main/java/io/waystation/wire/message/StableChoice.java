package io.waystation.wire.message;

/**
 * Maps a message group or a deduplication key to a broker group and a queue by rendezvous hashing:
 * the candidate with the highest weight wins. Adding or removing a candidate moves only the keys
 * that it wins. All nodes and releases must compute the same weights, or order would be lost.
 * Stateless.
 */
public final class StableChoice {
    private StableChoice() {}

    /** Returns the weight of a broker group for a key. */
    public static long weight(String key, String brokerGroup) {
        return mix(mix(key.hashCode()) ^ brokerGroup.hashCode());
    }

    /** Returns the id of the queue that wins a key. */
    public static int queue(String key, int queues) {
        long seed = mix(~(long) key.hashCode());
        int best = 0;
        long bestWeight = Long.MIN_VALUE;
        for (int queue = 0; queue < queues; queue++) {
            long weight = mix(seed + queue);
            if (weight > bestWeight) {
                best = queue;
                bestWeight = weight;
            }
        }
        return best;
    }

    /** The SplitMix64 finalizer. */
    private static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
