package io.waystation.launcher.node;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Lowers the priority of the JIT compiler threads on Linux by raising their nice value. These
 * threads are busy for about 20 seconds after a node starts. On a small machine, they would
 * otherwise delay the election votes and responses of every node on that machine.
 */
final class CompilerThreads {
    private static final Logger LOG = LoggerFactory.getLogger(CompilerThreads.class);
    private static final Path THREADS = Path.of("/proc/self/task");

    /**
     * The suffix of a compiler thread's name after {@code C1} or {@code C2}, as truncated by Linux
     * to 15 characters.
     */
    private static final String NAME_SUFFIX = " CompilerThre";

    private static final int PRIO_PROCESS = 0;
    private static final int NICE = 10;

    private CompilerThreads() {}

    /**
     * Lowers the priority of the running compiler threads. Compiler threads that start later are
     * created by these, and inherit their nice value.
     */
    static void lowerPriority() {
        try (Stream<Path> threads = Files.list(THREADS)) {
            List<Path> compilers = threads.filter(CompilerThreads::isCompiler).toList();
            MethodHandle setPriority =
                    CLibrary.function(
                            "setpriority",
                            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
            for (Path thread : compilers) {
                int id = Integer.parseInt(thread.getFileName().toString());
                int unused = (int) setPriority.invokeExact(PRIO_PROCESS, id, NICE);
            }
        } catch (Throwable e) {
            LOG.debug("Failed to lower the priority of the compiler threads", e);
        }
    }

    private static boolean isCompiler(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).strip().endsWith(NAME_SUFFIX);
        } catch (IOException threadExited) {
            return false;
        }
    }
}
