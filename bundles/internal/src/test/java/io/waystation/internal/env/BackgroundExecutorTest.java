package io.waystation.internal.env;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.env.SerialExecutor;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

final class BackgroundExecutorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int TASKS_MAX = 4;

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<BackgroundExecutor> executors = new ArrayList<>();
    private final CountDownLatch release = new CountDownLatch(1);
    private final BackgroundExecutor executor = newExecutor();

    private BackgroundExecutor newExecutor() {
        var created =
                new BackgroundExecutor(
                        "test", TASKS_MAX, (name, e) -> events.add(name + ": " + e.getMessage()));
        executors.add(created);
        return created;
    }

    @AfterEach
    void close() {
        release.countDown();
        executors.forEach(BackgroundExecutor::close);
    }

    @Test
    void idleExecutorsHoldNoThreads() {
        long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
        ThreadEnvironment environment = new ThreadEnvironment((_, _) -> {});
        List<SerialExecutor> idle =
                IntStream.range(0, 500)
                        .mapToObj(i -> environment.backgroundExecutor("idle", 1))
                        .toList();
        idle.forEach(each -> each.schedule(TimeUnit.HOURS.toNanos(1), () -> {}));
        long started = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before;
        idle.forEach(SerialExecutor::close);
        assertTrue(started < 250, "started " + started + " threads");
    }

    @Test
    void blockedExecutorsDelayNoOther() {
        for (int i = 0; i < 50; i++) {
            block(newExecutor());
        }
        CountDownLatch done = new CountDownLatch(1);
        executor.schedule(1, done::countDown);
        await(done);
    }

    @Test
    void blockedTimerDelaysNoOtherTimer() {
        CountDownLatch blocked = new CountDownLatch(1);
        newExecutor().schedule(1, () -> signalAndWait(blocked));
        await(blocked);
        CountDownLatch done = new CountDownLatch(1);
        executor.schedule(1, done::countDown);
        await(done);
    }

    @Test
    void runsTasksInOrderAndNoTwoAtOnce() {
        List<Integer> order = new ArrayList<>();
        AtomicInteger running = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        List<Integer> numbers = IntStream.range(0, 1_000).boxed().toList();
        for (int number : numbers) {
            Runnable task =
                    () -> {
                        overlaps.addAndGet(running.getAndIncrement());
                        order.add(number);
                        running.decrementAndGet();
                    };
            while (!executor.execute(task)) {
                Thread.onSpinWait();
            }
        }
        executor.close();
        assertEquals(0, overlaps.get());
        assertEquals(numbers, order);
    }

    @Test
    void fullQueueRejectsExternalTasksButNotOwnTasksOrTimers() {
        CountDownLatch done = new CountDownLatch(2);
        CountDownLatch blocked = new CountDownLatch(1);
        executor.execute(() -> {
            signalAndWait(blocked);
            executor.execute(done::countDown);
        });
        await(blocked);
        for (int i = 0; i < TASKS_MAX; i++) {
            assertTrue(executor.execute(() -> {}));
        }
        assertFalse(executor.execute(() -> {}));
        executor.schedule(0, done::countDown);
        awaitEarlierTimers();
        release.countDown();
        await(done);
    }

    @Test
    void neverRunsTimersEarly() {
        long startNs = System.nanoTime();
        CompletableFuture<Long> ranNs = new CompletableFuture<>();
        executor.schedule(60_000_000, () -> ranNs.complete(System.nanoTime()));
        assertTrue(ranNs.join() - startNs >= 60_000_000);
    }

    @Test
    void cancelsTimerThatIsAlreadyQueued() {
        block(executor);
        SerialExecutor.Scheduled timer = executor.schedule(0, () -> events.add("timer"));
        awaitEarlierTimers();
        timer.cancel();
        CountDownLatch done = new CountDownLatch(1);
        executor.execute(done::countDown);
        release.countDown();
        await(done);
        assertEquals(List.of(), events);
    }

    @Test
    void closeRunsQueuedTasksButNoTimers() {
        block(executor);
        executor.schedule(0, () -> events.add("timer"));
        awaitEarlierTimers();
        executor.execute(() -> events.add("task"));
        executor.shutdown();
        assertFalse(executor.execute(() -> events.add("late")));
        release.countDown();
        executor.close();
        assertEquals(List.of("task"), events);
    }

    @Test
    void taskMayCloseItsOwnExecutor() {
        CountDownLatch done = new CountDownLatch(1);
        executor.execute(() -> {
            executor.close();
            done.countDown();
        });
        await(done);
    }

    @Test
    void abortInterruptsOnlyItsOwnTaskAndDiscardsTheRest() {
        BackgroundExecutor former = newExecutor();
        CountDownLatch ran = new CountDownLatch(1);
        former.execute(ran::countDown);
        await(ran);
        former.close();
        block(executor);
        assertTrue(former.abort(TIMEOUT));
        block(newExecutor());
        executor.execute(() -> events.add("queued"));
        assertTrue(executor.abort(TIMEOUT));
        assertEquals(List.of("test: interrupted"), events);
    }

    @Test
    void repeatsAfterFailure() {
        CountDownLatch runs = new CountDownLatch(3);
        executor.repeat(
                Duration.ZERO,
                Duration.ofMillis(1),
                () -> {
                    runs.countDown();
                    throw new IllegalStateException("on " + Thread.currentThread().getName());
                });
        await(runs);
        assertEquals("test: on test", events.getFirst());
    }

    /** Returns once the timers that are already due have been passed to their executors. */
    private void awaitEarlierTimers() {
        CountDownLatch fired = new CountDownLatch(1);
        newExecutor().schedule(0, fired::countDown);
        await(fired);
    }

    private void block(BackgroundExecutor target) {
        CountDownLatch blocked = new CountDownLatch(1);
        target.execute(() -> signalAndWait(blocked));
        await(blocked);
    }

    private void signalAndWait(CountDownLatch blocked) {
        blocked.countDown();
        try {
            release.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
