package io.waystation.system.warm.host;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.NodeLock;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * Shows other processes that a warm node is running. Linux drops the node's own lock as soon as a
 * command in this JVM has checked it, so this class replaces it with a lock that belongs to one
 * open file. Not thread-safe.
 */
final class HomeLock implements AutoCloseable {
    private static final int O_RDWR = 2;
    private static final int F_OFD_SETLK = 37;
    private static final short F_WRLCK = 1;
    private static final int FLOCK_BYTES = 32;

    private static final MethodHandle OPEN = function("open", 2, ADDRESS, JAVA_INT);
    private static final MethodHandle FCNTL = function("fcntl", 2, JAVA_INT, JAVA_INT, ADDRESS);
    private static final MethodHandle CLOSE = function("close", 1, JAVA_INT);

    private int descriptor = -1;

    void acquire(Home home) {
        // This check drops the lock that the new one would conflict with.
        boolean _ = NodeLock.isHeld(home);
        try (Arena memory = Arena.ofConfined()) {
            descriptor = call(OPEN, memory.allocateFrom(NodeLock.file(home).toString()), O_RDWR);
            // The other fields are zero, which selects the whole file.
            MemorySegment lock = memory.allocate(FLOCK_BYTES, Long.BYTES);
            lock.set(JAVA_SHORT, 0, F_WRLCK);
            if (call(FCNTL, descriptor, F_OFD_SETLK, lock) != 0) {
                throw new IllegalStateException("Cannot lock " + NodeLock.file(home));
            }
        }
    }

    @Override
    public void close() {
        if (descriptor >= 0) {
            int _ = call(CLOSE, descriptor);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, int fixed, MemoryLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(JAVA_INT, parameters),
                Linker.Option.firstVariadicArg(fixed));
    }

    private static int call(MethodHandle function, Object... arguments) {
        try {
            return (int) function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
