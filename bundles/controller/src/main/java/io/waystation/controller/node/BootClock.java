package io.waystation.controller.node;

import io.waystation.spi.env.NodeClock;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.function.LongSupplier;

/**
 * A clock that keeps running while the machine is suspended. On Linux it reads {@code
 * CLOCK_BOOTTIME}. On other systems it reads the wall clock, which has the drawback that adjusting
 * the clock ends the current leases.
 */
final class BootClock implements LongSupplier {
    /** The clock id for {@code clock_gettime(2)}. The number is part of Linux's ABI. */
    private static final int CLOCK_BOOTTIME = 7;

    private static final long NS_PER_S = 1_000_000_000;
    private static final long NS_PER_MS = 1_000_000;

    private final MethodHandle clockGettime;

    private BootClock(MethodHandle clockGettime) {
        this.clockGettime = clockGettime;
    }

    /**
     * Returns a thread-safe boot clock in nanoseconds. Only differences between its readings are
     * meaningful.
     */
    @SuppressWarnings("restricted")
    static LongSupplier of(NodeClock clock) {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return () -> clock.wallMs() * NS_PER_MS;
        }
        Linker linker = Linker.nativeLinker();
        return new BootClock(
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("clock_gettime"),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS)));
    }

    @Override
    public long getAsLong() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment time =
                    arena.allocate(MemoryLayout.sequenceLayout(2, ValueLayout.JAVA_LONG));
            int result = (int) clockGettime.invokeExact(CLOCK_BOOTTIME, time);
            if (result != 0) {
                throw new IllegalStateException("This system has no CLOCK_BOOTTIME");
            }
            return time.getAtIndex(ValueLayout.JAVA_LONG, 0) * NS_PER_S
                    + time.getAtIndex(ValueLayout.JAVA_LONG, 1);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
