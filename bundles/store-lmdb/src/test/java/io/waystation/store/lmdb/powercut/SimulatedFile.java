package io.waystation.store.lmdb.powercut;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

/**
 * A simulated file, independent of its name: its durable content and the unsynced changes that a
 * power failure may lose.
 */
final class SimulatedFile {
    private static final int BLOCK = 4096;
    private static final int SECTOR = 512;

    private byte[] durable;
    private List<Change> unforced = new ArrayList<>();

    /**
     * An unsynced change.
     *
     * @param at the number of operations recorded before this one
     * @param operation a write or a truncation
     */
    private record Change(int at, DiskOperation operation) {}

    SimulatedFile(byte[] durable) {
        this.durable = durable.clone();
    }

    SimulatedFile() {
        this(new byte[0]);
    }

    void change(int at, DiskOperation operation) {
        unforced.add(new Change(at, operation));
    }

    /** Makes all changes before the given operation number durable. */
    void force(int before) {
        int count = 0;
        while (count < unforced.size() && unforced.get(count).at < before) {
            count++;
        }
        resize(sizeAfter(count));
        applyTo(durable, count, 0, durable.length);
        unforced.subList(0, count).clear();
    }

    private void resize(int size) {
        if (size != durable.length) {
            durable = Arrays.copyOf(durable, size);
        }
    }

    /**
     * Makes the pending changes durable in the disk blocks that the given write touches. Changes to
     * other blocks stay unsynced.
     */
    void forceBlocks(DiskOperation.Write write) {
        long end = write.at() + write.length();
        int from = Math.toIntExact(write.at() / BLOCK * BLOCK);
        int to = Math.toIntExact((end + BLOCK - 1) / BLOCK * BLOCK);
        resize(Math.max(durable.length, Math.toIntExact(end)));
        applyTo(durable, unforced.size(), from, Math.min(to, durable.length));
        List<Change> rest = new ArrayList<>();
        for (Change change : unforced) {
            if (change.operation instanceof DiskOperation.Write other) {
                keepPart(rest, change.at, other, other.at(), Math.min(end(other), from));
                keepPart(rest, change.at, other, Math.max(other.at(), to), end(other));
            } else {
                rest.add(change);
            }
        }
        unforced = rest;
    }

    private static long end(DiskOperation.Write write) {
        return write.at() + write.length();
    }

    private static void keepPart(
            List<Change> rest, int at, DiskOperation.Write write, long from, long to) {
        if (from < to) {
            int first = Math.toIntExact(from - write.at());
            int length = Math.toIntExact(to - from);
            rest.add(
                    new Change(
                            at,
                            new DiskOperation.Write(
                                    write.path(), from, write.bytes().slice(first, length))));
        }
    }

    private int sizeAfter(int count) {
        long size = durable.length;
        for (Change change : unforced.subList(0, count)) {
            size =
                    switch (change.operation) {
                        case DiskOperation.Write write -> Math.max(size, end(write));
                        case DiskOperation.Truncate truncate -> truncate.size();
                        default -> throw new IllegalStateException(change.toString());
                    };
        }
        return Math.toIntExact(size);
    }

    /**
     * Returns a possible content of the file after a power failure, in which each unsynced block is
     * randomly kept, lost or torn.
     */
    byte[] contentAfterCrash(
            RandomGenerator random, double writeProbability, LongPredicate isGarbageAllowed) {
        int changes = unforced.size();
        if (changes == 0) {
            return durable.clone();
        }
        int size = sizeAfter(random.nextBoolean() ? changes : random.nextInt(changes + 1));
        byte[] content = Arrays.copyOf(durable, size);
        for (int from = 0; from < size; from += BLOCK) {
            int to = Math.min(from + BLOCK, size);
            if (isTouched(from, to)) {
                crashBlock(
                        content, from, to, random, writeProbability, isGarbageAllowed.test(from));
            }
        }
        return content;
    }

    private boolean isTouched(int from, int to) {
        for (Change change : unforced) {
            if (!(change.operation instanceof DiskOperation.Write write)
                    || (write.at() < to && end(write) > from)) {
                return true;
            }
        }
        return false;
    }

    private void crashBlock(
            byte[] content,
            int from,
            int to,
            RandomGenerator random,
            double writeProbability,
            boolean isGarbageAllowed) {
        int outcome = random.nextInt(10);
        if (outcome == 0 && isGarbageAllowed) {
            byte[] garbage = new byte[Math.min(SECTOR, to - from)];
            random.nextBytes(garbage);
            System.arraycopy(garbage, 0, content, from, garbage.length);
        } else if (outcome <= 2) {
            for (int sector = from; sector < to; sector += SECTOR) {
                int count = random.nextInt(unforced.size() + 1);
                applyTo(content, count, sector, Math.min(sector + SECTOR, to));
            }
        } else if (outcome == 3) {
            applyTo(content, random.nextInt(unforced.size() + 1), from, to);
        } else if (random.nextDouble() < writeProbability) {
            applyTo(content, unforced.size(), from, to);
        }
    }

    private void applyTo(byte[] content, int count, int from, int to) {
        for (Change change : unforced.subList(0, count)) {
            applyTo(content, change.operation, from, to);
        }
    }

    private static void applyTo(byte[] content, DiskOperation operation, int from, int to) {
        if (operation instanceof DiskOperation.Write write) {
            int first = Math.max(from, Math.toIntExact(write.at()));
            int end = Math.min(to, Math.toIntExact(end(write)));
            if (first < end) {
                int source = Math.toIntExact(first - write.at());
                write.bytes().clear().get(source, content, first, end - first);
            }
        } else if (operation instanceof DiskOperation.Truncate truncate) {
            int first = Math.max(from, Math.toIntExact(truncate.size()));
            if (first < to) {
                Arrays.fill(content, first, to, (byte) 0);
            }
        }
    }
}
