package io.waystation.broker.replica;

import io.waystation.broker.replica.RetainedStore.Cause;
import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Manages the stores in a node's quarantine. Each is a directory {@code GROUP.CAUSE-NUMBER} next to
 * the stores in use, so quarantining a store is a single rename that needs no disk space. Two other
 * kinds of directory are listed too: {@code GROUP.left}, which is created when the node joins a
 * cluster, and {@code GROUP.dr/replaced-ID}, which earlier releases created when they reseeded a
 * mirror.
 *
 * <p>Thread-safe, provided that the calls that retain stores of one group do not overlap. Methods
 * block on the disk and throw {@link WaystationException} if it fails.
 */
public final class RetainedStores {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedStores.class);
    private static final String DETAIL = "retained";
    private static final int DETAIL_BYTES_MAX = 4_096;
    private static final int NUMBER_MAX = 10_000;
    private static final String GROUP = "([A-Za-z0-9_-]{1,64})";
    private static final Pattern RETAINED =
            Pattern.compile(
                    GROUP + "\\.(removed|left|damaged|rebuilt|reseeded|restored)(-[0-9]+)?");
    private static final Pattern SEED_DIRECTORY = Pattern.compile(GROUP + "\\.dr");
    private static final String REPLACED_BY_SEED = "replaced-";

    private final Path groups;

    /** Creates an instance for the directory that contains the stores of all groups. */
    public RetainedStores(Path groups) {
        this.groups = groups;
    }

    /**
     * Returns an instance for the parent directory of the given store, which contains the stores of
     * all groups.
     */
    public static RetainedStores beside(Path store) {
        return new RetainedStores(store.resolve("..").normalize());
    }

    /**
     * Moves a closed store into the quarantine, without reading it. After a crash the directory is
     * either still in its place or in the quarantine.
     *
     * @param store the group's directory, or another one on the same file system
     * @param detail what happened, for the operator
     * @return the new path
     * @throws WaystationException ({@code FATAL}) if the directory cannot be renamed
     */
    public Path retain(GroupName group, Path store, Cause cause, String detail) {
        // The reason is written first, so that no listing finds the store without it.
        try {
            DurableFiles.replace(store.resolve(DETAIL), detail);
        } catch (IOException e) {
            // Only log the failure, which a full disk can cause. The directory name still shows why
            // the store was retained.
            LOG.warn("Cannot record why {} was retained: {}", store, e.toString());
        }
        Path target;
        try {
            target = unusedName(group, cause);
            DurableFiles.move(store, target);
        } catch (IOException e) {
            throw new WaystationException(
                    Category.FATAL, "Cannot move " + store + " to the quarantine: " + e, e);
        }
        LOG.warn(
                "Group {}: the previous store is in the quarantine as {} ({}). See 'waystation"
                        + " quarantine list'",
                group,
                target.getFileName(),
                detail);
        return target;
    }

    private Path unusedName(GroupName group, Cause cause) throws IOException {
        for (int number = 1; number <= NUMBER_MAX; number++) {
            Path path = groups.resolve(group + "." + cause.label() + "-" + number);
            if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                return path;
            }
        }
        throw new IOException("it already holds " + NUMBER_MAX + " such stores");
    }

    /** Returns the quarantined stores in the order of their names. Opens none of them. */
    public List<RetainedStore> list() {
        return directories().stream().filter(RetainedStores::holdsStore).toList();
    }

    /**
     * Returns the stores of {@link #list}, plus the directories of removed stores that still
     * contain quarantined log tails.
     */
    List<RetainedStore> directories() {
        List<RetainedStore> found = new ArrayList<>();
        for (Path directory : children(groups)) {
            String name = String.valueOf(directory.getFileName());
            Matcher retained = RETAINED.matcher(name);
            Matcher seed = SEED_DIRECTORY.matcher(name);
            if (retained.matches()) {
                Cause cause = Cause.valueOf(retained.group(2).toUpperCase(Locale.ROOT));
                found.add(describe(name, retained.group(1), cause, directory));
            } else if (seed.matches() && !isSwapping(directory)) {
                for (Path part : children(directory)) {
                    String partName = String.valueOf(part.getFileName());
                    if (partName.startsWith(REPLACED_BY_SEED)) {
                        String group = seed.group(1);
                        found.add(describe(group + "." + partName, group, Cause.RESEEDED, part));
                    }
                }
            }
        }
        return found;
    }

    /**
     * Returns whether a snapshot from the other disaster-recovery site is being installed. The old
     * store is then only temporarily in the {@code GROUP.dr} directory.
     */
    private static boolean isSwapping(Path seedDirectory) {
        try {
            return Files.readString(seedDirectory.resolve("seed")).contains("RETIRED");
        } catch (IOException noSeeding) {
            return false;
        }
    }

    private static RetainedStore describe(String id, String group, Cause cause, Path directory) {
        Path file = directory.resolve(DETAIL);
        String detail = "";
        long retainedAtMs = directory.toFile().lastModified();
        try (var in = Files.newInputStream(file)) {
            detail = new String(in.readNBytes(DETAIL_BYTES_MAX), StandardCharsets.UTF_8);
            retainedAtMs = Files.getLastModifiedTime(file).toMillis();
        } catch (IOException e) {
            LOG.debug("{} has no recorded reason: {}", directory, e.toString());
        }
        if (detail.isEmpty() && cause == Cause.LEFT) {
            detail = "this node's own data from before it joined the cluster";
        }
        return new RetainedStore(id, new GroupName(group), cause, detail, retainedAtMs, directory);
    }

    private static boolean holdsStore(RetainedStore store) {
        return children(store.directory()).stream()
                .anyMatch(part -> !part.endsWith(QuarantineDirectory.NAME));
    }

    /**
     * Deletes a quarantined store permanently. Quarantined log tails in its directory are separate
     * quarantine entries and are not deleted. An interrupted call can be repeated.
     */
    public void remove(RetainedStore store) {
        try {
            for (Path part : children(store.directory())) {
                if (!part.endsWith(QuarantineDirectory.NAME)) {
                    deleteTree(part);
                }
            }
            prune(store.directory());
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot delete " + store.directory() + ": " + e, e);
        }
    }

    /**
     * Saves the time at which a store was quarantined in a file, unless that file exists. Without
     * the file, the directory's modification time is used. Opening the store changes that time, so
     * this method must be called first.
     */
    void pinTime(RetainedStore store) {
        Path file = store.directory().resolve(DETAIL);
        try {
            if (!Files.exists(file)) {
                Files.createFile(file);
                Files.setLastModifiedTime(file, FileTime.fromMillis(store.retainedAtMs()));
            }
        } catch (IOException e) {
            LOG.warn("Cannot record when {} was retained: {}", store.directory(), e.toString());
        }
    }

    /** Returns whether a directory name is that of a store in use. */
    static boolean isGroup(String name) {
        return name.matches(GROUP);
    }

    /** Deletes the directory of a removed store if no quarantined log tail is left in it. */
    static void prune(Path directory) throws IOException {
        Path tails = directory.resolve(QuarantineDirectory.NAME);
        if (children(directory).stream().allMatch(tails::equals)
                && children(tails).stream()
                        .noneMatch(file -> file.toString().endsWith(QuarantinedTail.SUFFIX))) {
            deleteTree(directory);
        }
    }

    private static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path part : children(path)) {
                deleteTree(part);
            }
        }
        Files.deleteIfExists(path);
    }

    /**
     * Returns the sorted entries of a directory, or an empty list if the path is a file or does not
     * exist.
     */
    static List<Path> children(Path directory) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (NoSuchFileException removedMeanwhile) {
            return List.of();
        } catch (IOException e) {
            throw new WaystationException(Category.ERROR, "Cannot read " + directory + ": " + e, e);
        }
    }
}
