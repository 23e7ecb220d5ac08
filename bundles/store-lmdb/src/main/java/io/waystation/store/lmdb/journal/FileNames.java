package io.waystation.store.lmdb.journal;

import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The file names in a journal's directory: {@code journal-<sequence>.log} contains frames, {@code
 * spare-<number>.log} is preallocated for later use, and {@code *.tmp} is an incomplete file.
 */
final class FileNames {
    static final String START = "journal.start";
    static final String TEMPORARY = ".tmp";
    static final String META_PREFIX = "meta-";

    private static final String LIVE_PREFIX = "journal-";
    private static final String SPARE_PREFIX = "spare-";
    private static final String SUFFIX = ".log";
    private static final Pattern NUMBER = Pattern.compile("[0-7][0-9a-f]{15}");

    private FileNames() {}

    static String live(long sequence) {
        return LIVE_PREFIX + HexFormat.of().toHexDigits(sequence) + SUFFIX;
    }

    static String spare(long number) {
        return SPARE_PREFIX + HexFormat.of().toHexDigits(number) + SUFFIX;
    }

    /**
     * Returns the sequence number in a file name of the form {@code journal-<sequence>.log}, or -1
     * for any other name.
     */
    static long liveSequence(String name) {
        return number(name, LIVE_PREFIX);
    }

    /** Returns the number in the name of a spare file, or -1 for any other name. */
    static long spareNumber(String name) {
        return number(name, SPARE_PREFIX);
    }

    private static long number(String name, String prefix) {
        if (!name.startsWith(prefix) || !name.endsWith(SUFFIX)) {
            return -1;
        }
        String digits = name.substring(prefix.length(), name.length() - SUFFIX.length());
        return NUMBER.matcher(digits).matches() ? HexFormat.fromHexDigitsToLong(digits) : -1;
    }
}
