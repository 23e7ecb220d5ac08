package io.waystation.spi;

/**
 * The election term of a master, which is used as a fencing token. It packs three counters into one
 * 64-bit value: the promotion, the generation and the election number (see {@link #of}). Terms are
 * compared by these counters in that order, and never decrease. RocketMQ's protocol calls the term
 * the "epoch".
 *
 * @param value the promotion in bits 48-62, the generation in bits 32-47 and the election number in
 *     bits 0-31
 */
public record Term(long value) implements Comparable<Term> {
    /** The term before the first election. */
    public static final Term NONE = new Term(0);

    private static final int PROMOTION_MAX = 0x7FFF;
    private static final int GENERATION_MAX = 0xFFFF;
    private static final int SKIPPED_NUMBERS = 32;
    private static final long START_OF_2025_S = 1_735_689_600;

    public Term {
        Check.that(value >= 0, "negative term %s", value);
    }

    /**
     * Creates a term from its three counters.
     *
     * @param promotion 0 to 32767; increases when the group is restored from a backup
     * @param generation 0 to 65535; increases at a change of replication strategy and at an unclean
     *     election
     * @param number 0 to 2^32-1; increases with each election
     */
    public static Term of(int promotion, int generation, long number) {
        Check.that(
                promotion >= 0 && promotion <= PROMOTION_MAX,
                "promotion %s out of range",
                promotion);
        Check.that(
                generation >= 0 && generation <= GENERATION_MAX,
                "generation %s out of range",
                generation);
        Check.that(number >= 0 && number <= 0xFFFF_FFFFL, "term number %s out of range", number);
        return new Term(((long) promotion << 48) | ((long) generation << 32) | number);
    }

    public int promotion() {
        return (int) (value >>> 48);
    }

    public int generation() {
        return (int) (value >>> 32) & GENERATION_MAX;
    }

    public long number() {
        return value & 0xFFFF_FFFFL;
    }

    /** Returns the term of the next election in the same promotion and generation. */
    public Term next() {
        return of(promotion(), generation(), number() + 1);
    }

    /**
     * Returns a term whose election number is far ahead of this one's. Use it for an election in
     * which an unreachable replica may have seen later terms, so that no term is used twice. Those
     * terms may have skipped ahead too, so the new election number is also at least the number of
     * seconds since the start of 2025.
     *
     * @param wallMs the current time in epoch ms
     */
    public Term skip(long wallMs) {
        long seconds = Math.min(wallMs / 1_000 - START_OF_2025_S, Integer.MAX_VALUE);
        return of(promotion(), generation(), Math.max(number() + SKIPPED_NUMBERS, seconds));
    }

    /**
     * Returns whether an election has {@linkplain #skip skipped} terms between {@code earlier} and
     * this term.
     */
    public boolean hasSkippedSince(Term earlier) {
        return hasSameGeneration(earlier) && number() - earlier.number() >= SKIPPED_NUMBERS / 2;
    }

    /**
     * Returns whether this term and the other have the same promotion and generation counters, so
     * that they can differ only in the election number.
     */
    public boolean hasSameGeneration(Term other) {
        return promotion() == other.promotion() && generation() == other.generation();
    }

    @Override
    public int compareTo(Term other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return promotion() + "." + generation() + "." + number();
    }
}
