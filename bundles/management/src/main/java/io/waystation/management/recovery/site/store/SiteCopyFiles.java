package io.waystation.management.recovery.site.store;

import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.secret.SecretsKey;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.ValueFile;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Stores a node's {@link SiteCopy} twice: in its data directory, and in {@code etc}, where it
 * survives the loss of the data disk. Both files are checksummed and readable only by their owner.
 * In the data directory, a configuration with a private key is encrypted. Not thread-safe.
 */
public final class SiteCopyFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SiteCopyFiles.class);
    private static final String SITE = "site";
    private static final String OUTLINE = "outline";
    private static final String SEEN = "seen.";

    private final Path inData;
    private final Path inEtc;
    private final List<String> damage = new ArrayList<>();
    private final KeyRing ring;
    private long sequence;

    /** The encrypted configuration that {@link #read} could not decrypt, or an empty string. */
    private String locked = "";

    /** What {@link #read} returned in its place. */
    private @Nullable SiteRevision lockedOutline;

    /** The id of the key with which the file was last written, or an empty string. */
    private String keyId = "";

    /** What the files are known to hold, or null if they must be written. */
    private @Nullable SiteCopy stored;

    SiteCopyFiles(Path data) {
        ring = new KeyRing(data);
        inData = data.resolve(SiteConfigurations.FILE);
        Path etc = data.resolveSibling("etc");
        inEtc =
                Files.isWritable(etc)
                        ? etc.resolve(SiteConfigurations.FILE)
                        : etc.resolveSibling(SiteConfigurations.FILE);
    }

    /**
     * Gives a stopped node the configuration from a backup. It counts as the latest change, so the
     * node stores it in the controller unless the controller of another cluster has one.
     *
     * @param data the node's data directory
     * @throws ManagementException FAILED if it cannot be written
     */
    public static void restore(Path data, SiteConfiguration configuration, long nowMs) {
        SiteCopyFiles files = new SiteCopyFiles(data);
        String cluster = files.read().map(SiteCopy::shared).map(SiteRevision::clusterId).orElse("");
        SiteConfiguration numbered =
                configuration.withRevision(Math.max(1, configuration.revision()));
        files.write(SiteCopy.EMPTY.with(new SiteRevision(numbered, nowMs, cluster, Set.of())));
    }

    /**
     * Returns the later of the readable copies. What the settings file said last comes from the
     * copy beside that file, so that a lost or outdated {@code etc} is not taken for an edit.
     */
    Optional<SiteCopy> read() {
        SiteCopy latest = null;
        Map<String, String> seenInEtc = null;
        locked = "";
        for (Path file : List.of(inData, inEtc)) {
            try {
                if (!Files.notExists(file)) {
                    Map<String, String> values = ValueFile.read(file);
                    long number = Long.parseLong(values.getOrDefault("sequence", ""));
                    String unreadable = decrypt(values);
                    SiteCopy copy = decode(values);
                    if (file.equals(inEtc)) {
                        seenInEtc = copy.seen();
                    }
                    if (latest == null
                            || number > sequence
                            || (number == sequence && !locked.isEmpty())) {
                        latest = copy;
                        locked = unreadable;
                        lockedOutline = copy.shared();
                        sequence = number;
                    }
                }
            } catch (IOException | IllegalArgumentException | WaystationException e) {
                LOG.error("Cannot read {}: {}", file, e.getMessage());
                damage.add(file.toString());
            }
        }
        if (latest != null
                && latest.shared() != null
                && !Objects.equals(latest.seen(), seenInEtc)) {
            latest = new SiteCopy(latest.shared(), seenInEtc, Set.of());
        }
        return Optional.ofNullable(latest);
    }

    /**
     * Decrypts the configuration in a file's values. If that fails, substitutes its outline and
     * returns the encrypted text; otherwise returns an empty string.
     */
    private String decrypt(Map<String, String> values) {
        String site = values.getOrDefault(SITE, "");
        if (!SecretsKey.isEncrypted(site)) {
            return "";
        }
        Optional<String> plain = ring.decrypt(SiteConfigurations.FILE, site);
        values.put(SITE, plain.orElse(values.getOrDefault(OUTLINE, "")));
        return plain.isPresent() ? "" : site;
    }

    /** Returns whether the key has arrived that {@link #read} lacked. */
    boolean hasFoundKey() {
        return !locked.isEmpty() && ring.decrypt(SiteConfigurations.FILE, locked).isPresent();
    }

    /** Returns whether only the outline of the stored configuration could be read. */
    boolean isLocked() {
        return !locked.isEmpty();
    }

    /** Returns the files that {@link #read} could not read. */
    List<String> damage() {
        return damage;
    }

    /**
     * Stores the copy, unless this instance has already done so. Only a failure in the data
     * directory is thrown.
     *
     * @throws ManagementException FAILED if it cannot be written
     */
    void write(SiteCopy copy) {
        SiteRevision shared = copy.shared();
        if (isLocked() && Objects.equals(shared, lockedOutline)) {
            // The outline must not replace the only complete copy.
            return;
        }
        Optional<SecretsKey> key = keyFor(shared);
        if (copy.equals(stored) && key.map(SecretsKey::id).orElse("").equals(keyId)) {
            return;
        }
        Map<String, String> values = encode(copy);
        values.put("sequence", Long.toString(++sequence));
        Map<String, String> encrypted = new TreeMap<>(values);
        if (shared != null && key.isPresent()) {
            encrypted.put(SITE, key.get().encrypt(SiteConfigurations.FILE, shared.encode()));
            encrypted.put(OUTLINE, shared.outline().encode());
        }
        ValueFile.write(inData, encrypted);
        stored = copy;
        locked = "";
        keyId = key.map(SecretsKey::id).orElse("");
        try {
            if (copy.shared() != null || Files.exists(inEtc)) {
                ValueFile.write(inEtc, values);
            }
        } catch (ManagementException e) {
            LOG.warn("The site configuration has no second copy: {}", e.getMessage());
        }
    }

    /** Returns the key for a revision that has secrets. */
    private Optional<SecretsKey> keyFor(@Nullable SiteRevision revision) {
        try {
            return revision == null || revision.equals(revision.outline())
                    ? Optional.empty()
                    : Optional.of(ring.current());
        } catch (WaystationException e) {
            throw new ManagementException(ManagementException.Reason.FAILED, Text.of(e), e);
        }
    }

    private static Map<String, String> encode(SiteCopy copy) {
        Map<String, String> values = new TreeMap<>();
        SiteRevision shared = copy.shared();
        values.put(SITE, shared == null ? "" : shared.encode());
        values.put("pending", String.join(",", copy.pending()));
        Map<String, String> seen = copy.seen();
        values.put("hasSeen", Boolean.toString(seen != null));
        if (seen != null) {
            seen.forEach((key, value) -> values.put(SEEN + key, value));
        }
        return values;
    }

    private static SiteCopy decode(Map<String, String> values) {
        Check.input(values.containsKey(SITE), "it is incomplete");
        Map<String, String> seen = new TreeMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(SEEN)) {
                seen.put(key.substring(SEEN.length()), value);
            }
        });
        String site = values.getOrDefault(SITE, "");
        return new SiteCopy(
                site.isEmpty() ? null : SiteRevision.decode(site),
                Boolean.parseBoolean(values.get("hasSeen")) ? seen : null,
                Set.of(SettingText.split(values.getOrDefault("pending", ""))));
    }
}
