package io.waystation.management.transfer;

import io.waystation.controller.KeyValues;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/**
 * The version of one section of the shared settings at this disaster-recovery site. It is kept in
 * the shared key-value store.
 *
 * @param digest the hash of the section's values at that version, used to detect local changes
 */
record SectionStamp(long version, String digest) {
    private static final String KEY = "dr-version.";

    static SectionStamp read(KeyValues shared, String section) {
        String[] parts = shared.values().getOrDefault(KEY + section, "0 ").split(" ", 2);
        return new SectionStamp(Long.parseLong(parts[0]), parts[1]);
    }

    static SectionStamp of(long version, Map<String, String> values) {
        try {
            byte[] text = new TreeMap<>(values).toString().getBytes(StandardCharsets.UTF_8);
            return new SectionStamp(
                    version,
                    HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is part of every Java runtime", e);
        }
    }

    /**
     * Returns the version stamp for the section's current values. The version is increased if the
     * values have changed. A site that has never exchanged this section stays at version 0, so that
     * a new or rebuilt site cannot overwrite the other site's values.
     *
     * @param isFounder whether this site is the primary and the other site is at version 0; only
     *     then does this site advance from version 0
     */
    SectionStamp advance(Map<String, String> current, boolean isFounder, long nowMs) {
        SectionStamp next = of(Math.max(version + 1, nowMs), current);
        boolean isNew = version == 0 ? isFounder : !next.digest.equals(digest);
        return isNew ? next : this;
    }

    Map<String, String> toChange(String section) {
        return Map.of(KEY + section, version + " " + digest);
    }
}
