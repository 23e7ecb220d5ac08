package io.waystation.launcher.node;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replaces the program of this process using {@code execv} on Linux. The process id, parent, output
 * and control group are preserved, so a terminal, service manager or {@code local-cluster} does not
 * see an exit.
 */
final class ProcessImage {

    private static final Path OPEN_FILES = Path.of("/proc/self/fd");
    private static final int STANDARD_FD_MAX = 2;
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;

    private ProcessImage() {}

    /**
     * Executes the command in place of this JVM. Returns only on failure, with the cause.
     *
     * @param locked a file that stays open and therefore locked; all other files except the
     *     standard streams are closed
     */
    static IOException exec(List<String> command, Path locked) {
        try (Arena memory = Arena.ofConfined()) {
            setCloseOnExec(locked.toRealPath());
            // Allocated memory is zeroed, so the extra slot is the null pointer that terminates
            // argv.
            MemorySegment argv = memory.allocate(ADDRESS, command.size() + 1L);
            for (int i = 0; i < command.size(); i++) {
                argv.setAtIndex(ADDRESS, i, memory.allocateFrom(command.get(i)));
            }
            MethodHandle execv =
                    CLibrary.function("execv", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
            int _ = (int) execv.invokeExact(argv.get(ADDRESS, 0), argv);
            return new IOException(command.getFirst() + " cannot be executed");
        } catch (IOException e) {
            return e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Marks open files and sockets close-on-exec, because the new JVM would otherwise find its
     * ports in use.
     */
    private static void setCloseOnExec(Path locked) throws Throwable {
        MethodHandle fcntl =
                CLibrary.function(
                        "fcntl",
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                        Linker.Option.firstVariadicArg(2));
        try (Stream<Path> files = Files.list(OPEN_FILES)) {
            for (Path file : files.toList()) {
                int fd = Integer.parseInt(file.getFileName().toString());
                if (fd > STANDARD_FD_MAX && !refersTo(file, locked)) {
                    int _ = (int) fcntl.invokeExact(fd, F_SETFD, FD_CLOEXEC);
                }
            }
        }
    }

    private static boolean refersTo(Path openFile, Path locked) {
        try {
            return Files.readSymbolicLink(openFile).equals(locked);
        } catch (IOException alreadyClosed) {
            return false;
        }
    }
}
