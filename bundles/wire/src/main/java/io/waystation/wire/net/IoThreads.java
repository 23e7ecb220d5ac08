package io.waystation.wire.net;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The I/O threads that servers and clients share. Each thread accepts, reads, decodes and writes
 * for a subset of the connections.
 */
public final class IoThreads implements AutoCloseable {

    private static final int DEFAULT_MIN = 2;
    private static final long CLOSE_MS = 5_000;

    private final EventLoopGroup group;
    private final MemoryBudget budget;

    /**
     * Creates I/O threads that use the process's memory budget.
     *
     * @param name the prefix of the thread names
     * @param count the number of threads; 0 means one per core, at least two
     */
    public IoThreads(String name, int count) {
        this(name, count, MemoryBudget.ofProcess());
    }

    /** Creates threads whose servers share the given budget instead of that of the process. */
    public IoThreads(String name, int count, MemoryBudget budget) {
        this(new DefaultThreadFactory(name, true), count, budget);
    }

    /** Creates I/O threads with the given factory. They use the process's memory budget. */
    public IoThreads(ThreadFactory factory, int count) {
        this(factory, count, MemoryBudget.ofProcess());
    }

    private IoThreads(EventLoop loop) {
        group = loop;
        budget = MemoryBudget.ofProcess();
    }

    // Its replacement is missing in Netty 4.1, which Spring Boot 2 and 3 impose on applications.
    @SuppressWarnings("deprecation")
    private IoThreads(ThreadFactory factory, int count, MemoryBudget budget) {
        this.budget = budget;
        int cores = Math.max(DEFAULT_MIN, Runtime.getRuntime().availableProcessors());
        group = new io.netty.channel.nio.NioEventLoopGroup(count == 0 ? cores : count, factory);
    }

    /**
     * Runs a short task and batches the commands that it sends, such as all responses after a group
     * commit. Call it from a non-I/O thread. Each I/O thread is woken once, and each connection is
     * flushed once.
     */
    public static void together(Runnable sending) {
        Outbox.together(sending);
    }

    /** Returns one of the threads, each in turn. */
    public EventLoop next() {
        return group.next();
    }

    /** Returns a view of an event loop as I/O threads. Closing the view stops the loop. */
    public static IoThreads of(EventLoop loop) {
        return new IoThreads(loop);
    }

    MemoryBudget budget() {
        return budget;
    }

    EventLoopGroup group() {
        return group;
    }

    /** Stops the threads and closes their connections, waiting up to 5 s. */
    @Override
    public void close() {
        group.shutdownGracefully(0, CLOSE_MS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_MS, TimeUnit.MILLISECONDS);
    }
}
