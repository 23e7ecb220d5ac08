package io.waystation.simulation.store;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.SnapshotAssembly;
import io.waystation.internal.store.SnapshotLog;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Provides stores on simulated disks, one disk per directory. A disk outlives the stores that are
 * opened on it. Not thread-safe.
 */
public final class SimulatedStores implements GroupStoreProvider {
    private final Map<Path, SimulatedDisk> disks = new HashMap<>();
    private final Map<Path, SimulatedGroupStore> open = new HashMap<>();
    private final DiskBehaviour behaviour;
    private final StoreObserver observer;

    public SimulatedStores(DiskBehaviour behaviour, StoreObserver observer) {
        this.behaviour = behaviour;
        this.observer = observer;
    }

    @Override
    public SimulatedGroupStore open(GroupName group, Path directory) {
        SimulatedDisk disk = disks.computeIfAbsent(directory, path -> new SimulatedDisk());
        if (disk.isOpen) {
            throw new WaystationException(Category.ERROR, directory + " is open already");
        }
        disk.isOpen = true;
        SimulatedGroupStore store =
                new SimulatedGroupStore(disk, behaviour, observer, this::keepSnapshot);
        open.put(directory, store);
        return store;
    }

    @Override
    public GroupStore openWithFsync(GroupName group, Path directory) {
        return open(group, directory);
    }

    @Override
    public SnapshotLog readSnapshot(Path directory) {
        throw new UnsupportedOperationException("readSnapshot");
    }

    @Override
    public Optional<SnapshotAssembly> assemble(
            Path directory,
            SnapshotAssembly.Reusable local,
            long provenPosition,
            SnapshotLog source,
            SnapshotAssembly.Numbering numbering) {
        return Optional.empty();
    }

    /** Simulates a machine crash, which may lose unsynced data. The open store becomes unusable. */
    public void crash(Path directory, RandomGenerator random) {
        Objects.requireNonNull(open.remove(directory)).abandon();
        Objects.requireNonNull(disks.get(directory)).crash(random);
    }

    /** Replaces the disk with an empty one. Its store must have crashed or been closed. */
    public void wipe(Path directory) {
        SimulatedDisk removed = disks.remove(directory);
        Check.that(removed == null || !removed.isOpen, "%s is wiped while it is open", directory);
    }

    /** Copies the current content of a disk to another directory, replacing any disk there. */
    public void copy(Path from, Path to) {
        disks.put(to, disks.getOrDefault(from, new SimulatedDisk()).snapshot());
    }

    /**
     * Returns the term of the frame at an index, or null if that frame is missing or not yet
     * durable.
     */
    public @Nullable Term durableTerm(Path directory, long index) {
        SimulatedDisk disk = disks.get(directory);
        return disk == null || index < disk.firstIndex() || index > disk.durableIndex
                ? null
                : disk.frame(index).term();
    }

    private void keepSnapshot(Path directory, SimulatedDisk copy) {
        Check.input(disks.putIfAbsent(directory, copy) == null, "%s is there already", directory);
    }
}
