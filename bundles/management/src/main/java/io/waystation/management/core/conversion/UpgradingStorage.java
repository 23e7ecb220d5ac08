package io.waystation.management.core.conversion;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.file.DurableFiles;
import io.waystation.management.core.state.BrokerEntries;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.H2Database;
import io.waystation.management.core.state.ImageFile;
import io.waystation.management.core.state.ImageStorage;
import io.waystation.management.core.state.MetadataImage;
import io.waystation.management.core.state.Setting;
import io.waystation.management.core.state.ValueFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Converts the files of the releases before 1.0.0 to the {@link ImageFile}. A marker outlasts them,
 * so that the next start completes an interrupted conversion. Not thread-safe.
 */
public final class UpgradingStorage implements ImageStorage {

    /** The tables in which earlier releases keep the key-value store. */
    public static final List<String> SCHEMA =
            List.of(
                    "create table if not exists key_value"
                            + " (name varchar(100) primary key, text varchar(1000) not null)",
                    "create table if not exists key_value_revision (revision bigint not null)");

    private static final String ACCESS = "client-access";
    private static final String NETWORKS = "client-networks";
    private static final String PROTOCOLS = "client-protocols";
    private static final List<String> FILES = List.of(ACCESS, NETWORKS, PROTOCOLS);
    private static final String PROTOCOLS_KEY = Setting.PROTOCOLS.key();
    private static final Map<String, String> UPGRADED =
            Map.of(PROTOCOLS_KEY, "none", "upgraded", "true");

    private final Path data;
    private final boolean isStandalone;
    private final DamageAlarms alarms;
    private final ImageFile imageFile;
    private final KeyValueCopies copies;

    private final Path marker;
    private boolean isConverting;

    /**
     * Creates the storage.
     *
     * @param database opens the node's database, which has the {@link #SCHEMA}
     */
    public UpgradingStorage(
            Path data, boolean isStandalone, Supplier<H2Database> database, DamageAlarms alarms) {
        this.data = data;
        this.isStandalone = isStandalone;
        this.alarms = alarms;
        imageFile = new ImageFile(data, isStandalone, alarms);
        copies = new KeyValueCopies(data, database, alarms);
        marker = data.resolve("metadata.converting");
        isConverting = hasOldFiles() || Files.exists(marker);
    }

    private boolean hasOldFiles() {
        return copies.hasFile() || FILES.stream().map(data::resolve).anyMatch(Files::exists);
    }

    @Override
    public Optional<MetadataImage> read() throws IOException {
        Optional<MetadataImage> image = imageFile.read();
        if (image.isPresent() && !isConverting) {
            return image;
        }
        // The rows are newer than an image only if they could not be read when it was written.
        long revision = image.map(each -> each.documents().revision()).orElse(-1L);
        return readOldFiles().filter(old -> old.documents().revision() > revision).or(() -> image);
    }

    private Optional<MetadataImage> readOldFiles() {
        KeyValues stored = copies.read();
        boolean isFound = stored.revision() > 0 || hasOldFiles();
        isConverting |= isFound || copies.areRowsTheOnlyCopy();
        if (!isFound) {
            return Optional.empty();
        }
        Map<String, String> values = new TreeMap<>(stored.values());
        Map<String, String> protocols = readFile(PROTOCOLS, Map.of(PROTOCOLS_KEY, "none"));
        boolean isUpgraded = protocols.equals(UPGRADED);
        // Earlier releases update the copies only while the management service runs, so a cluster
        // node's other files can be newer.
        if (!isStandalone || stored.revision() == 0) {
            values.keySet().removeIf(BrokerEntries::includes);
            values.putAll(BrokerEntries.select(readAccess()));
            if (!isUpgraded && !protocols.equals(protocolsIn(values))) {
                values.putAll(protocols);
            }
        }
        return Optional.of(
                new MetadataImage(
                        new KeyValues(stored.revision(), values, List.of()),
                        readFile(NETWORKS, Map.of()),
                        isUpgraded ? UpgradeDefaults.SETTINGS : Map.of()));
    }

    /** The first release wrote no marker, so only its keys file shows that there were users. */
    private Map<String, String> readAccess() {
        Map<String, String> closed = Map.of(DocumentType.ACCESS_CONTROL.key(), "on");
        return Files.notExists(data.resolve(ACCESS)) && Files.exists(data.resolve("client-keys"))
                ? closed
                : readFile(ACCESS, closed);
    }

    private Map<String, String> readFile(String name, Map<String, String> ifDamaged) {
        try {
            return ValueFile.read(data.resolve(name));
        } catch (IOException e) {
            alarms.raise(data.resolve(name), "cannot be read (" + e.getMessage() + ")");
            return ifDamaged;
        }
    }

    private static Map<String, String> protocolsIn(Map<String, String> values) {
        return Map.of(PROTOCOLS_KEY, values.getOrDefault(PROTOCOLS_KEY, "all"));
    }

    @Override
    public void write(MetadataImage image) throws IOException {
        if (isConverting && Files.notExists(marker)) {
            DurableFiles.replace(marker, new byte[0]);
        }
        imageFile.write(image);
        if (canFinish()) {
            for (String name : FILES) {
                DurableFiles.delete(data.resolve(name));
            }
            copies.delete();
            DurableFiles.delete(marker);
            isConverting = false;
        }
    }

    private boolean canFinish() {
        return isConverting && !copies.areRowsTheOnlyCopy();
    }

    @Override
    public boolean needsRewrite() {
        return canFinish() || imageFile.needsRewrite();
    }
}
