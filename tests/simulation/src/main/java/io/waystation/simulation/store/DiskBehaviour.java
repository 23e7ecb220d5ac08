package io.waystation.simulation.store;

/** Controls the latency and the free space of a simulated disk. Not thread-safe. */
public interface DiskBehaviour {
    /** Returns whether the next append fails because the disk is full. */
    boolean refusesAppend();

    /**
     * Simulates an fsync of all earlier appends and then runs the task, either immediately or
     * later. Tasks run in call order.
     */
    void force(Runnable onDurable);

    /**
     * Returns whether the simulated store should checkpoint its applied state now, which makes that
     * state survive a crash.
     */
    boolean checkpoints();

    /** Returns whether a read is served from memory. */
    boolean isInMemory();

    /** A disk that completes every operation immediately and is never full. */
    DiskBehaviour IMMEDIATE =
            new DiskBehaviour() {
                @Override
                public boolean refusesAppend() {
                    return false;
                }

                @Override
                public void force(Runnable onDurable) {
                    onDurable.run();
                }

                @Override
                public boolean checkpoints() {
                    return true;
                }

                @Override
                public boolean isInMemory() {
                    return true;
                }
            };
}
