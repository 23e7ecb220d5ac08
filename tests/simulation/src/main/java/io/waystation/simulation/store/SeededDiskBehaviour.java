package io.waystation.simulation.store;

import io.waystation.simulation.env.EventLoop;

import java.util.random.RandomGenerator;

/** A disk with seeded random latency and occasional disk-full failures. */
public final class SeededDiskBehaviour implements DiskBehaviour {
    private static final int FSYNC_MAX_NS = 3_000_000;
    private static final int REFUSE_ONE_IN = 200;
    private static final int AT_ONCE_ONE_IN = 4;
    private static final int CHECKPOINT_ONE_IN = 30;

    private final EventLoop loop;
    private final RandomGenerator random;
    private long syncedAtNs;

    public SeededDiskBehaviour(EventLoop loop, RandomGenerator random) {
        this.loop = loop;
        this.random = random;
    }

    @Override
    public boolean refusesAppend() {
        return random.nextInt(REFUSE_ONE_IN) == 0;
    }

    @Override
    public void force(Runnable onDurable) {
        boolean isIdle = syncedAtNs < loop.nowNs();
        if (isIdle && random.nextInt(AT_ONCE_ONE_IN) == 0) {
            onDurable.run();
        } else {
            syncedAtNs = Math.max(syncedAtNs, loop.nowNs() + 1 + random.nextInt(FSYNC_MAX_NS));
            loop.after(syncedAtNs - loop.nowNs(), onDurable);
        }
    }

    @Override
    public boolean checkpoints() {
        return random.nextInt(CHECKPOINT_ONE_IN) == 0;
    }

    @Override
    public boolean isInMemory() {
        return random.nextBoolean();
    }
}
