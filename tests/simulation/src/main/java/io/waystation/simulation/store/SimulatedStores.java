package io.waystation.simulation.store;

import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.store.GroupStoreProvider;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** Simulated disks by folder; they outlive the stores that are opened on them. */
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
    public SimulatedGroupStore open(GroupName group, Path folder) {
        SimulatedDisk disk = disks.computeIfAbsent(folder, path -> new SimulatedDisk());
        if (disk.isOpen) {
            throw new WaystationException(Category.ERROR, folder + " is open already");
        }
        disk.isOpen = true;
        SimulatedGroupStore store =
                new SimulatedGroupStore(disk, behaviour, observer, this::keepSnapshot);
        open.put(folder, store);
        return store;
    }

    /** Loses what a crash of the machine may lose; the open store is of no use any more. */
    public void crash(Path folder, RandomGenerator random) {
        Objects.requireNonNull(open.remove(folder)).abandon();
        Objects.requireNonNull(disks.get(folder)).crash(random);
    }

    /** The disk is replaced by an empty one; the store on it must have crashed or been closed. */
    public void wipe(Path folder) {
        SimulatedDisk gone = disks.remove(folder);
        Check.that(gone == null || !gone.isOpen, "%s is wiped while it is open", folder);
    }

    /** Copies a disk as it is now, replacing an earlier copy. */
    public void copy(Path from, Path to) {
        disks.put(to, disks.getOrDefault(from, new SimulatedDisk()).snapshot());
    }

    /** The term of a frame that a crash would leave; null when it may leave none at this index. */
    public @Nullable Term durableTerm(Path folder, long index) {
        SimulatedDisk disk = disks.get(folder);
        return disk == null || index < disk.firstIndex() || index > disk.durableIndex
                ? null
                : disk.frame(index).term();
    }

    private void keepSnapshot(Path folder, SimulatedDisk copy) {
        Check.input(disks.putIfAbsent(folder, copy) == null, "%s is there already", folder);
    }
}
