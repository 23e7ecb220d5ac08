package io.waystation.broker.node;

import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.MemoryBudget;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread pools that all groups of a node share: the network I/O threads, and a small pool for
 * reads that may block on the disk. Must be closed after the brokers.
 */
public final class NodeThreads implements AutoCloseable {
    private static final int READERS_MIN = 2;
    private static final int READS_WAITING_MAX = 16_384;

    private final IoThreads io;
    private final ThreadPoolExecutor readers;

    public NodeThreads() {
        this(MemoryBudget.ofProcess());
    }

    /** Creates the thread pools. All network connections share the given memory budget. */
    public NodeThreads(MemoryBudget budget) {
        io = new IoThreads("broker-io", 0, budget);
        int count = Math.max(READERS_MIN, Runtime.getRuntime().availableProcessors());
        readers =
                new ThreadPoolExecutor(
                        count,
                        count,
                        1,
                        TimeUnit.MINUTES,
                        new ArrayBlockingQueue<>(READS_WAITING_MAX),
                        Thread.ofPlatform().daemon().name("broker-reader-", 1).factory());
        readers.allowCoreThreadTimeOut(true);
    }

    IoThreads io() {
        return io;
    }

    ThreadPoolExecutor readers() {
        return readers;
    }

    @Override
    public void close() {
        readers.shutdownNow();
        io.close();
    }
}
