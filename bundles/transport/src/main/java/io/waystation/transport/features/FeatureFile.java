package io.waystation.transport.features;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.StagedRestore;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Stores a node's {@link FeatureState} in {@code data/cluster.properties}. Not thread-safe. */
final class FeatureFile {

    /**
     * The files and directories whose presence shows that a node has already used the data
     * directory. Every node creates at least one of them, even if it has no state file.
     */
    private static final List<String> EXISTING_DATA =
            List.of("groups", "controller", "management", "cluster-nodes");

    /**
     * The marker file that {@code waystation backup restore} creates. It shows that no node has run
     * on the restored data yet.
     */
    private static final String NEW_NODE_MARKER = StagedRestore.NEW_NODE;

    private static final String DAMAGED = "cluster.properties.damaged";

    private final Path data;
    private final Path file;

    FeatureFile(Path data) {
        this.data = data;
        this.file = data.resolve("cluster.properties");
    }

    /** Returns whether no node has run on this data directory yet. */
    boolean isNewNode() {
        return isRestored() || EXISTING_DATA.stream().map(data::resolve).noneMatch(Files::exists);
    }

    /** Returns whether a state file has been {@linkplain #setAsideIfInvalid set aside}. */
    boolean wasDamaged() {
        return Files.exists(data.resolve(DAMAGED));
    }

    /** Returns whether this is the first start after a restore. */
    boolean isRestored() {
        return Files.exists(data.resolve(NEW_NODE_MARKER));
    }

    /** Returns the cluster id that a restore has assigned, if this is the first start after it. */
    Optional<ClusterId> assignedId() {
        Path marker = data.resolve(NEW_NODE_MARKER);
        try {
            return Optional.of(
                            isRestored()
                                    ? Files.readString(marker, StandardCharsets.ISO_8859_1)
                                    : "")
                    .filter(text -> text.startsWith(StagedRestore.ASSIGNED_ID))
                    .map(text -> new ClusterId(text.substring(StagedRestore.ASSIGNED_ID.length())));
        } catch (IOException e) {
            throw new WaystationException(Category.FATAL, "Cannot read " + marker + ": " + e, e);
        }
    }

    /**
     * Returns whether the state file is unreadable, or is missing although the data directory
     * contains other data.
     */
    boolean isLostOrDamaged() {
        try {
            return read().isEmpty() && !isNewNode();
        } catch (WaystationException e) {
            // An exception without a cause means that a newer release wrote the file, so the file
            // is not damaged. All other read failures have a cause.
            return e.getCause() != null;
        }
    }

    /**
     * Renames the file if its content is invalid, so that the node starts as if it were missing.
     *
     * @return whether it was invalid
     */
    boolean setAsideIfInvalid() {
        try {
            var _ = read();
            return false;
        } catch (WaystationException e) {
            if (!(e.getCause() instanceof WaystationException
                    || e.getCause() instanceof CharacterCodingException)) {
                throw e;
            }
        }
        try {
            DurableFiles.move(file, data.resolve(DAMAGED));
            return true;
        } catch (IOException e) {
            throw new WaystationException(Category.FATAL, "Cannot rename " + file + ": " + e, e);
        }
    }

    /**
     * Reads the stored feature state, or returns empty if there is no file.
     *
     * @throws WaystationException ({@code FATAL}) if the file is unreadable or was written by a
     *     newer release
     */
    Optional<FeatureState> read() {
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        FeatureLevel level;
        try {
            Fields fields = new Fields(Files.readString(file));
            level = fields.level("featureLevel");
            if (FeatureLevel.LATEST.isAtLeast(level)) {
                return Optional.of(FeatureState.decode(fields));
            }
        } catch (IOException | WaystationException e) {
            throw new WaystationException(
                    Category.FATAL,
                    "Cannot read "
                            + file
                            + ": "
                            + e.getMessage()
                            + ". Check its permissions and the disk.",
                    e);
        }
        throw new WaystationException(
                Category.FATAL,
                data
                        + " was written by a newer release of Waystation (feature level "
                        + level
                        + "; this release supports up to level "
                        + FeatureLevel.LATEST
                        + "). Install the newer release on this node.");
    }

    /**
     * Replaces the stored feature state atomically and durably.
     *
     * @throws WaystationException ({@code RETRY}) if the file cannot be written
     */
    void write(FeatureState state) {
        try {
            String text = "# Written by Waystation. Do not edit.\n" + state.encode();
            DurableFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
            Files.deleteIfExists(data.resolve(NEW_NODE_MARKER));
        } catch (IOException e) {
            throw new WaystationException(Category.RETRY, "Cannot write " + file + ": " + e, e);
        }
    }
}
