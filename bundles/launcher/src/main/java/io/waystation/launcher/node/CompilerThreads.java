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
 * Lowers the priority of the optimizing JIT compiler (C2) on Linux by raising its nice value. It is
 * busy for a minute or more after a node starts. On a small machine, it would otherwise delay
 * election votes and responses.
 *
 * <p>The first-tier compiler (C1) keeps its priority. It needs little CPU time, and a saturated
 * node would run interpreted code for as long as C1 waits.
 */
final class CompilerThreads {
    private static final Logger LOG = LoggerFactory.getLogger(CompilerThreads.class);
    private static final Path THREADS = Path.of("/proc/self/task");

    /** The name of a C2 thread, as truncated by Linux to 15 characters. */
    private static final String NAME = "C2 CompilerThre";

    private static final int PRIO_PROCESS = 0;
    private static final int NICE = 10;

    private CompilerThreads() {}

    /**
     * Lowers the priority of the running C2 threads. With four or more cores, a busy compiler
     * thread of either kind may start further ones, which inherit its nice value.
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
                int _ = (int) setPriority.invokeExact(PRIO_PROCESS, id, NICE);
            }
        } catch (Throwable e) {
            LOG.debug("Failed to lower the priority of the compiler threads", e);
        }
    }

    private static boolean isCompiler(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).strip().equals(NAME);
        } catch (IOException threadExited) {
            return false;
        }
    }
}
