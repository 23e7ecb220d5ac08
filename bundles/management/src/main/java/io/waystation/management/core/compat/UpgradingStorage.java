package io.waystation.management.core.compat;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.controller.compat.SharedLimits;
import io.waystation.internal.file.DurableFiles;
import io.waystation.management.core.state.BrokerEntries;
import io.waystation.management.core.state.DamageAlarms;
import io.waystation.management.core.state.H2Database;
import io.waystation.management.core.state.ImageFile;
import io.waystation.management.core.state.ImageStorage;
import io.waystation.management.core.state.MetadataImage;
import io.waystation.management.core.state.Setting;
import io.waystation.management.core.state.ValueFile;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Keeps the image in the files of the earlier releases below feature level 4, so that a node can be
 * downgraded, and converts them to the {@link ImageFile} afterwards. Not thread-safe.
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
    private final ClusterFeatures features;
    private final DamageAlarms alarms;
    private final ImageFile imageFile;
    private final KeyValueCopies copies;

    /** The content of the intact ones among the {@link #FILES}. */
    private final Map<String, Map<String, String>> contents = new HashMap<>();

    private boolean hasOldFiles;

    /** Whether the old files may disagree, because this process has not written them all. */
    private boolean mayDisagree;

    /**
     * Creates the storage.
     *
     * @param database opens the node's database, which has the {@link #SCHEMA}
     */
    public UpgradingStorage(
            Path data,
            boolean isStandalone,
            ClusterFeatures features,
            Supplier<H2Database> database,
            DamageAlarms alarms) {
        this.data = data;
        this.isStandalone = isStandalone;
        this.features = features;
        this.alarms = alarms;
        imageFile = new ImageFile(data, isStandalone, alarms);
        copies = new KeyValueCopies(data, database, alarms);
        hasOldFiles = copies.hasFile() || FILES.stream().map(data::resolve).anyMatch(Files::exists);
    }

    private boolean isFinalized() {
        return features.isEnabled(FeatureLevel.V4);
    }

    @Override
    public Optional<MetadataImage> read() throws IOException {
        Optional<MetadataImage> image = imageFile.read();
        return image.isPresent() || (isFinalized() && !hasOldFiles) ? image : readOldFiles();
    }

    private Optional<MetadataImage> readOldFiles() {
        KeyValues stored = copies.read();
        hasOldFiles |= stored.revision() > 0;
        if (!hasOldFiles) {
            return Optional.empty();
        }
        mayDisagree = true;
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
            Map<String, String> values = ValueFile.read(data.resolve(name));
            contents.put(name, values);
            return values;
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
        // A long document proves the level to a node that has not learned of it yet.
        if (isFinalized() || !SharedLimits.areShort(image.documents().values())) {
            imageFile.write(image);
            deleteOldFiles();
        } else {
            writeOldFiles(image);
            imageFile.delete();
        }
        mayDisagree = false;
    }

    private void writeOldFiles(MetadataImage image) throws IOException {
        hasOldFiles = true;
        mayDisagree = true;
        Map<String, String> values = image.documents().values();
        writeFile(ACCESS, BrokerEntries.select(values));
        writeFile(NETWORKS, image.networks());
        writeFile(PROTOCOLS, image.defaults().isEmpty() ? protocolsIn(values) : UPGRADED);
        if (image.documents().revision() > 0) {
            copies.write(image.documents());
        }
    }

    private void writeFile(String name, Map<String, String> values) {
        if (!values.equals(contents.get(name))) {
            contents.remove(name);
            ValueFile.write(data.resolve(name), values);
            contents.put(name, values);
        }
    }

    private void deleteOldFiles() throws IOException {
        if (hasOldFiles) {
            contents.clear();
            for (String name : FILES) {
                DurableFiles.delete(data.resolve(name));
            }
            copies.delete();
            hasOldFiles = false;
        }
    }

    @Override
    public boolean needsRewrite() {
        return mayDisagree || (isFinalized() && (hasOldFiles || imageFile.needsRewrite()));
    }
}
