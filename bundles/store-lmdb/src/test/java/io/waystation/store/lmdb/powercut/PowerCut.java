package io.waystation.store.lmdb.powercut;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Simulates the states in which a power failure can leave a disk during a recorded run. Fsynced
 * data always survives. An unsynced block may hold its old content, its new content, an
 * intermediate version, or a mix of sectors from these. If the caller allows it for that block, it
 * may also hold garbage. Each unsynced creation, rename and deletion independently survives or is
 * lost. Not thread-safe.
 */
public final class PowerCut {
    private static final int LMDB_METAS_END = 8192;

    private final BiPredicate<Path, Long> isGarbageAllowed;
    private final Predicate<DiskOperation> dropped;
    private final Directory root = new Directory();
    private int operationCount;

    /**
     * Creates a simulation.
     *
     * @param image the durable content before the first operation
     * @param isGarbageAllowed tests whether an unsynced block, given by file and offset, may
     *     contain arbitrary bytes after the failure
     * @param dropped selects the operations to ignore, in order to inject a fault
     */
    public PowerCut(
            DiskImage image,
            BiPredicate<Path, Long> isGarbageAllowed,
            Predicate<DiskOperation> dropped) {
        this.isGarbageAllowed = isGarbageAllowed;
        this.dropped = dropped;
        image.directories().forEach(this::directory);
        image.files()
                .forEach((path, bytes) -> {
                    Directory directory = directory(path.getParent());
                    directory.names.put(name(path), new SimulatedFile(bytes));
                    directory.durable.put(
                            name(path), Objects.requireNonNull(directory.names.get(name(path))));
                });
    }

    /**
     * Creates a simulation for a disk with LMDB files. It never puts garbage in their meta pages,
     * because LMDB relies on atomic sector writes there.
     */
    public static PowerCut underLmdb(DiskImage image, Predicate<DiskOperation> dropped) {
        return new PowerCut(
                image, (file, at) -> !file.endsWith("data.mdb") || at >= LMDB_METAS_END, dropped);
    }

    /** Creates a simulation that allows garbage in every file. */
    public PowerCut(DiskImage image) {
        this(image, (path, at) -> true, operation -> false);
    }

    /** Applies an operation that precedes the power failure. */
    public void apply(DiskOperation operation) {
        if (!dropped.test(operation)) {
            execute(operation);
        }
        operationCount++;
    }

    private void execute(DiskOperation operation) {
        Path path = operation.path();
        switch (operation) {
            case DiskOperation.Create create ->
                    directory(path.getParent()).add(path, new SimulatedFile());
            case DiskOperation.CreateDirectory create ->
                    directory(path.getParent()).add(path, new Directory());
            case DiskOperation.Write write -> file(path).change(operationCount, write);
            case DiskOperation.Truncate truncate -> file(path).change(operationCount, truncate);
            case DiskOperation.Force force -> file(path).force(force.startedAt());
            case DiskOperation.ForceWrite force -> file(path).forceBlocks(force.write());
            case DiskOperation.ForceDirectory force -> directory(path).force(force.startedAt());
            case DiskOperation.Rename rename ->
                    directory(path.getParent()).rename(path, rename.to());
            case DiskOperation.Delete delete -> directory(path.getParent()).delete(path);
            case DiskOperation.Note note -> {}
        }
    }

    /**
     * Returns the directory at a path. A directory whose creation was not recorded is assumed to
     * have existed durably.
     */
    private Directory directory(@Nullable Path path) {
        Directory directory = root;
        for (Path name : Objects.requireNonNull(path)) {
            Object found = directory.names.get(name.toString());
            if (found == null) {
                found = new Directory();
                directory.names.put(name.toString(), found);
                directory.durable.put(name.toString(), found);
            }
            directory = (Directory) found;
        }
        return directory;
    }

    private SimulatedFile file(Path path) {
        Object found = directory(path.getParent()).names.get(name(path));
        return (SimulatedFile) Objects.requireNonNull(found, () -> "no file " + path);
    }

    private static String name(Path path) {
        return path.getFileName().toString();
    }

    /** Returns one random disk image that a power failure at this point could leave. */
    public DiskImage image(RandomGenerator random) {
        double kept = random.nextInt(5) / 4.0;
        double written = random.nextInt(5) / 4.0;
        Map<Path, byte[]> files = new HashMap<>();
        Set<Path> directories = new HashSet<>();
        collectSurvivors(
                Path.of("/"), root, new SurvivalOdds(random, kept, written), files, directories);
        return new DiskImage(Map.copyOf(files), Set.copyOf(directories));
    }

    /**
     * The probabilities that unsynced changes survive a power failure.
     *
     * @param kept the probability for a directory change
     * @param written the probability for a file block
     */
    private record SurvivalOdds(RandomGenerator random, double kept, double written) {}

    private void collectSurvivors(
            Path path,
            Directory directory,
            SurvivalOdds odds,
            Map<Path, byte[]> files,
            Set<Path> directories) {
        directories.add(path);
        // The entries are sorted, so that a seed always produces the same image.
        for (var entry : directory.entriesAfterCrash(odds.random, odds.kept).entrySet()) {
            Path child = path.resolve(entry.getKey());
            if (entry.getValue() instanceof SimulatedFile file) {
                files.put(
                        child,
                        file.contentAfterCrash(
                                odds.random, odds.written, at -> isGarbageAllowed.test(child, at)));
            } else {
                collectSurvivors(child, (Directory) entry.getValue(), odds, files, directories);
            }
        }
    }

    /** A simulated directory, which maps names to {@link SimulatedFile}s and directories. */
    private final class Directory {
        private final Map<String, Object> names = new HashMap<>();
        private final Map<String, Object> durable = new HashMap<>();
        private final List<NameChange> unforced = new ArrayList<>();

        void add(Path path, Object node) {
            names.put(name(path), node);
            unforced.add(new NameChange(operationCount, null, name(path), node));
        }

        void rename(Path from, Path to) {
            if (!Objects.equals(from.getParent(), to.getParent())) {
                throw new IllegalArgumentException("from " + from + " to another directory: " + to);
            }
            Object node = Objects.requireNonNull(names.remove(name(from)), from::toString);
            names.put(name(to), node);
            unforced.add(new NameChange(operationCount, name(from), name(to), node));
        }

        void delete(Path path) {
            Object node = names.remove(name(path));
            if (node != null) {
                unforced.add(new NameChange(operationCount, name(path), null, node));
            }
        }

        void force(int before) {
            unforced.stream()
                    .filter(change -> change.at < before)
                    .forEach(change -> change.applyTo(durable));
            unforced.removeIf(change -> change.at < before);
        }

        /**
         * Returns the entries after a power failure, in which each unsynced change survives with
         * the given probability.
         */
        Map<String, Object> entriesAfterCrash(RandomGenerator random, double kept) {
            Map<String, Object> surviving = new TreeMap<>(durable);
            for (NameChange change : unforced) {
                if (random.nextDouble() < kept) {
                    change.applyTo(surviving);
                }
            }
            return surviving;
        }
    }

    /**
     * An unsynced change of a directory entry.
     *
     * @param at the number of operations recorded before this one
     * @param from the old name, or null for a creation
     * @param to the new name, or null for a deletion
     */
    private record NameChange(int at, @Nullable String from, @Nullable String to, Object node) {

        /** Applies this change, unless it renames or deletes an entry that was itself lost. */
        void applyTo(Map<String, Object> names) {
            if (from != null && !names.remove(from, node)) {
                return;
            }
            if (to != null) {
                names.put(to, node);
            }
        }
    }
}
