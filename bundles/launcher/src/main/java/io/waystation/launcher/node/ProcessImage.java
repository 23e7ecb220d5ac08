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
 * Puts another program in the place of this process ({@code execv}, Linux). Whoever has started the
 * process, be it a terminal, a service manager or {@code local-cluster}, notices nothing: its id,
 * parent, output and control group stay.
 */
final class ProcessImage {

    private static final Path OPEN_FILES = Path.of("/proc/self/fd");
    private static final int STANDARD_MAX = 2;
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;

    private ProcessImage() {}

    /**
     * Comes back only to say why it did not work.
     *
     * @param locked a file that stays open, and so locked; all others are closed, but standard
     *     input and output
     */
    static IOException replaceBy(List<String> command, Path locked) {
        try (Arena memory = Arena.ofConfined()) {
            closeAtTheEnd(locked.toRealPath());
            // Memory comes as zeros: the list ends with one.
            MemorySegment words = memory.allocate(ADDRESS, command.size() + 1L);
            for (int i = 0; i < command.size(); i++) {
                words.setAtIndex(ADDRESS, i, memory.allocateFrom(command.get(i)));
            }
            MethodHandle execv =
                    CLibrary.function("execv", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
            int unused = (int) execv.invokeExact(words.get(ADDRESS, 0), words);
            return new IOException(command.getFirst() + " cannot be executed");
        } catch (IOException e) {
            return e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Otherwise the next program would find its own ports taken. */
    private static void closeAtTheEnd(Path locked) throws Throwable {
        MethodHandle fcntl =
                CLibrary.function(
                        "fcntl",
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                        Linker.Option.firstVariadicArg(2));
        try (Stream<Path> files = Files.list(OPEN_FILES)) {
            for (Path file : files.toList()) {
                int number = Integer.parseInt(file.getFileName().toString());
                if (number > STANDARD_MAX && !isOf(file, locked)) {
                    int unused = (int) fcntl.invokeExact(number, F_SETFD, FD_CLOEXEC);
                }
            }
        }
    }

    private static boolean isOf(Path openFile, Path locked) {
        try {
            return Files.readSymbolicLink(openFile).equals(locked);
        } catch (IOException closedByNow) {
            return false;
        }
    }
}
