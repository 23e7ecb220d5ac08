package io.waystation.internal.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

final class ThreadExecutorTest {
    private final List<String> failures = Collections.synchronizedList(new ArrayList<>());
    private final SerialExecutor executor =
            new ThreadEnvironment((name, failure) -> failures.add(name + ": " + failure))
                    .executor("test", 64);

    @AfterEach
    void close() {
        executor.close();
    }

    @Test
    void runsTasksOfEachWriterInOrderAndNoTwoAtOnce() throws Exception {
        int writers = 4;
        int tasks = 50_000;
        AtomicInteger running = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        List<List<Integer>> seen = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int w = 0; w < writers; w++) {
            List<Integer> executed = new ArrayList<>();
            seen.add(executed);
            threads.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int i = 0; i < tasks; i++) {
                                    int number = i;
                                    while (!executor.execute(
                                            () -> {
                                                overlaps.addAndGet(running.getAndIncrement());
                                                executed.add(number);
                                                running.decrementAndGet();
                                            })) {
                                        Thread.onSpinWait();
                                    }
                                }
                            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        executor.close();
        assertEquals(0, overlaps.get());
        for (List<Integer> executed : seen) {
            assertEquals(tasks, executed.size());
            for (int i = 0; i < tasks; i++) {
                assertEquals(i, executed.get(i));
            }
        }
    }

    @Test
    void rejectsExternalTasksWhenFullButAcceptsOwnInOrder() throws Exception {
        CountDownLatch block = new CountDownLatch(1);
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        executor.execute(() -> {
            blocked.countDown();
            awaitQuietly(block);
            for (int i = 0; i < 1_000; i++) {
                assertTrue(executor.execute(() -> order.add("own")));
            }
            executor.execute(done::countDown);
        });
        assertTrue(blocked.await(180, TimeUnit.SECONDS));
        int accepted = 0;
        while (executor.execute(() -> order.add("other")) && accepted < 10_000) {
            accepted++;
        }
        assertEquals(64, accepted);
        block.countDown();
        assertTrue(done.await(180, TimeUnit.SECONDS));
        assertEquals(64, order.indexOf("own"), "tasks must run in submission order");
        assertEquals(1_064, order.size());
    }

    @Test
    void neverRunsTimersEarly() throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        long start = System.nanoTime();
        executor.schedule(TimeUnit.MILLISECONDS.toNanos(60), done::countDown);
        assertTrue(done.await(180, TimeUnit.SECONDS));
        assertTrue(System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(60));
    }

    /** Uses a manual clock, so that a slow machine cannot change which timer is due first. */
    @Test
    void runsTimersInTheOrderOfTheirTimes() throws Exception {
        AtomicLong nowNs = new AtomicLong();
        List<Integer> order = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch done = new CountDownLatch(2);
        NodeClock clock =
                new NodeClock() {
                    @Override
                    public long wallMs() {
                        return 0;
                    }

                    @Override
                    public long monotonicNs() {
                        return nowNs.get();
                    }
                };
        ThreadExecutor timers =
                new ThreadExecutor("timers", 16, clock, (name, failure) -> failures.add(name));
        try {
            timers.schedule(60, () -> recordRun(order, 2, done));
            timers.schedule(30, () -> recordRun(order, 1, done));
            timers.schedule(10, () -> order.add(3)).cancel();
            // After this task has run, all three timers are visible to the executor thread.
            CountDownLatch scheduled = new CountDownLatch(1);
            timers.execute(scheduled::countDown);
            assertTrue(scheduled.await(180, TimeUnit.SECONDS));
            nowNs.set(100);
            timers.execute(() -> {});
            assertTrue(done.await(180, TimeUnit.SECONDS));
            assertEquals(List.of(1, 2), order);
        } finally {
            timers.close();
        }
    }

    private static void recordRun(List<Integer> order, int number, CountDownLatch done) {
        order.add(number);
        done.countDown();
    }

    @Test
    void reportsTaskExceptionAndContinues() throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        executor.execute(() -> {
            throw new IllegalStateException("as planned");
        });
        executor.execute(done::countDown);
        assertTrue(done.await(180, TimeUnit.SECONDS));
        assertEquals(List.of("test: java.lang.IllegalStateException: as planned"), failures);
    }

    @Test
    void runsQueuedTasksBeforeClosing() {
        AtomicInteger ran = new AtomicInteger();
        for (int i = 0; i < 50; i++) {
            executor.execute(() -> {
                ran.incrementAndGet();
                executor.execute(ran::incrementAndGet);
            });
        }
        executor.schedule(TimeUnit.HOURS.toNanos(1), ran::incrementAndGet);
        executor.close();
        assertTrue(ran.get() >= 50, "ran " + ran.get());
        assertFalse(executor.execute(ran::incrementAndGet));
    }

    /** A caller may wait for a task that was accepted, so every accepted task must run. */
    @Test
    void runsTasksAcceptedConcurrentlyWithClose() throws Exception {
        for (int round = 0; round < 1_000; round++) {
            ThreadEnvironment environment = new ThreadEnvironment((name, failure) -> {});
            SerialExecutor closing = environment.executor("closing", 64);
            AtomicInteger ran = new AtomicInteger();
            AtomicInteger accepted = new AtomicInteger();
            CountDownLatch begun = new CountDownLatch(1);
            Thread writer =
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int i = 0; i < 2_000; i++) {
                                    if (closing.execute(ran::incrementAndGet)) {
                                        accepted.incrementAndGet();
                                    }
                                    begun.countDown();
                                }
                            });
            begun.await();
            closing.close();
            writer.join();
            assertEquals(accepted.get(), ran.get());
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
