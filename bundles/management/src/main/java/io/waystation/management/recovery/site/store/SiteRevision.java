package io.waystation.management.recovery.site.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.settings.SettingText;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A site's configuration as the controller stores it. Immutable.
 *
 * @param changedMs when it was last changed, and always later than the previous change; 0 if it is
 *     still what the settings files said. Revisions cannot order two copies, because a controller
 *     that has lost data counts again from a lower one
 * @param clusterId the cluster that stored the first revision, or empty
 * @param fromFiles the {@link SiteFiles#PER_NODE} entries that nobody has changed since the
 *     settings files became the first revision
 */
public record SiteRevision(
        SiteConfiguration configuration, long changedMs, String clusterId, Set<String> fromFiles) {
    private static final int FORMAT = 1;
    private static final String STORED = DocumentType.SITE_CONFIGURATION.key();

    /** Holds the {@link #outline}, which is not encrypted. */
    private static final String OUTLINE = DocumentType.SITE_OUTLINE.key();

    private static final String PROGRESS = "progress.";

    public SiteRevision {
        fromFiles = Collections.unmodifiableSet(new TreeSet<>(fromFiles));
    }

    /** Returns the first revision of a site that settings files have paired. */
    static SiteRevision first(SiteConfiguration files, String clusterId) {
        return new SiteRevision(files.withRevision(1), 0, clusterId, SiteFiles.PER_NODE);
    }

    /** Returns the revision that follows this one. */
    SiteRevision next(SiteConfiguration next, long nowMs, String cluster) {
        Set<String> unchanged = new TreeSet<>(fromFiles);
        unchanged.removeAll(SiteFiles.difference(configuration, next));
        return new SiteRevision(
                next.withRevision(Math.max(0, configuration.revision()) + 1),
                Math.max(nowMs, changedMs + 1),
                clusterId.isEmpty() ? cluster : clusterId,
                next.sites().keySet().equals(configuration.sites().keySet())
                        ? unchanged
                        : Set.of());
    }

    /** Returns whether this is a later change of the same site. */
    boolean supersedes(SiteRevision other) {
        // A restored cluster has a new id, under which a new node may have stored its files.
        boolean isSameSite =
                clusterId.equals(other.clusterId)
                        || (other.changedMs == 0
                                && configuration.site().equals(other.configuration.site()));
        boolean completes = changedMs == other.changedMs && hasKey() && !other.hasKey();
        return isSameSite && (changedMs > other.changedMs || completes);
    }

    private boolean hasKey() {
        return !configuration.keys().isEmpty();
    }

    /**
     * Returns this revision without the parts that can hold a private key. A node that cannot
     * decrypt them still learns its site's name, without which it could not serve its messages.
     */
    SiteRevision outline() {
        return new SiteRevision(
                configuration.withKeys(SiteKeys.NONE).withProgress(Map.of()),
                changedMs,
                clusterId,
                fromFiles);
    }

    /** Returns this configuration as it is written back to a controller that has lost it. */
    SiteRevision restoredOver(long storedRevision, String cluster) {
        long revision = Math.max(configuration.revision(), storedRevision + 1);
        return new SiteRevision(
                configuration.withRevision(revision),
                changedMs,
                clusterId.isEmpty() ? cluster : clusterId,
                fromFiles);
    }

    /** Returns the revision in the controller's key-value store, if it has one. */
    static Optional<SiteRevision> in(KeyValues store) {
        return Optional.ofNullable(store.values().getOrDefault(STORED, store.values().get(OUTLINE)))
                .map(SiteRevision::decode);
    }

    /** Returns the changes that put this revision in the key-value store. */
    Map<String, String> changes() {
        return Map.of(STORED, encode(), OUTLINE, outline().encode());
    }

    /** Returns this revision, or fails with {@code ERROR} if it is too large to be stored. */
    SiteRevision withinLimit() {
        int charsMax = DocumentType.SITE_CONFIGURATION.charsMax();
        Check.input(
                encode().length() <= charsMax,
                "The site configuration exceeds %s characters. Trust fewer certificates",
                charsMax);
        return this;
    }

    /** Returns one line of form-encoded fields. It contains the link's private key. */
    public String encode() {
        Map<String, String> fields = new TreeMap<>(configuration.settings());
        configuration.progress().forEach((key, value) -> fields.put(PROGRESS + key, value));
        fields.put("format", Integer.toString(FORMAT));
        fields.put("revision", Long.toString(configuration.revision()));
        fields.put("changedMs", Long.toString(changedMs));
        fields.put("clusterId", clusterId);
        fields.put("fromFiles", String.join(",", fromFiles));
        fields.put("pairingId", configuration.pairingId());
        fields.put("identity", configuration.keys().identityPem());
        fields.put("trusted", configuration.keys().trustedPem());
        return fields.entrySet().stream()
                .map(field ->
                        URLEncoder.encode(field.getKey(), UTF_8)
                                + "="
                                + URLEncoder.encode(field.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
    }

    /**
     * Parses the result of {@link #encode}.
     *
     * @throws WaystationException ({@code ERROR}) if it is malformed or from a newer release
     */
    public static SiteRevision decode(String text) {
        Map<String, String> fields = new TreeMap<>();
        try {
            for (String field : text.split("&", -1)) {
                int at = field.indexOf('=');
                fields.put(
                        URLDecoder.decode(field.substring(0, at), UTF_8),
                        URLDecoder.decode(field.substring(at + 1), UTF_8));
            }
            return decode(fields);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // The cause is dropped, because its message could quote the private key.
            throw new WaystationException(Category.ERROR, "The site configuration is malformed");
        }
    }

    private static SiteRevision decode(Map<String, String> fields) {
        FormatVersion.check(
                "The site configuration",
                Integer.parseInt(fields.getOrDefault("format", "")),
                FORMAT);
        Map<String, String> settings = new TreeMap<>();
        Map<String, String> progress = new TreeMap<>();
        fields.forEach((key, value) -> {
            if (key.startsWith("dr.")) {
                settings.put(key, value);
            } else if (key.startsWith(PROGRESS)) {
                progress.put(key.substring(PROGRESS.length()), value);
            }
        });
        return new SiteRevision(
                new SiteConfiguration(
                        Long.parseLong(fields.getOrDefault("revision", "")),
                        settings,
                        new SiteKeys(
                                fields.getOrDefault("identity", ""),
                                fields.getOrDefault("trusted", "")),
                        fields.getOrDefault("pairingId", ""),
                        progress),
                Long.parseLong(fields.getOrDefault("changedMs", "")),
                fields.getOrDefault("clusterId", ""),
                Set.of(SettingText.split(fields.getOrDefault("fromFiles", ""))));
    }
}
