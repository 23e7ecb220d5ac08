package io.waystation.management.recovery.transfer;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.site.SharedSettings.Section;
import io.waystation.management.core.merge.VersionedItems;

import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/**
 * The version of a whole section of the shared settings. It decides whose values a pairing starts
 * from.
 *
 * @param digest the hash of the section's values at that version, used to detect local changes
 */
record SectionStamp(long version, String digest) {
    /** The version of a section that a site does not offer. */
    static final long ABSENT = -1;

    /** The stamp of a site that has never exchanged the section. */
    static final SectionStamp NONE = new SectionStamp(0, "");

    /**
     * The primary's stamp at the start of a pairing. It keeps this digest until the mirror has its
     * values, because an upgraded mirror can still have the stamps of former pairings.
     */
    static final SectionStamp CLAIM = new SectionStamp(ABSENT, "claim");

    private static final String KEY = DocumentType.SECTION_STAMP.key();

    static SectionStamp read(KeyValues shared, String section) {
        String[] parts = shared.values().getOrDefault(KEY + section, "0 ").split(" ", 2);
        return new SectionStamp(Long.parseLong(parts[0]), parts[1]);
    }

    static SectionStamp of(long version, Map<String, String> values) {
        return new SectionStamp(version, digest(values));
    }

    static String digest(Map<String, String> values) {
        return HexFormat.of().formatHex(VersionedItems.sha256(new TreeMap<>(values).toString()));
    }

    /**
     * Returns the version stamp for the section's current values. The version is increased if the
     * values have changed. A site that has never exchanged this section stays at version 0, so that
     * a new or rebuilt site cannot overwrite the other site's values.
     *
     * @param isPrimary whether this site advances from version 0 if the other site is there too
     */
    SectionStamp advance(
            Map<String, String> current, Section remote, boolean isPrimary, long nowMs) {
        if (digest.equals(CLAIM.digest)) {
            if (remote.version() == ABSENT || remote.version() < version) {
                return this;
            }
            return remote.version() > 0 && remote.values().equals(current)
                    ? of(remote.version(), current)
                    : new SectionStamp(Math.max(remote.version() + 1, nowMs), digest);
        }
        SectionStamp next = of(Math.max(version + 1, nowMs), current);
        boolean isNew =
                version == 0 ? isPrimary && remote.version() == 0 : !next.digest.equals(digest);
        return isNew ? next : this;
    }

    Map<String, String> toChange(String section) {
        return Map.of(KEY + section, equals(NONE) ? "" : version + " " + digest);
    }
}
