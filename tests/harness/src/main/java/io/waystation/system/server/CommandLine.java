package io.waystation.system.server;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the installed {@code waystation} command. */
public final class CommandLine {

    private static final List<String> OWN_NETWORK = List.of("unshare", "--map-root-user", "--net");

    private CommandLine() {}

    /**
     * The installed command, loaded once; a class loader of its own keeps its classes from ours.
     */
    private static final class Installed {
        static final Method EXECUTE = load();

        private static Method load() {
            System.setProperty("waystation.install", Locations.installation().toString());
            try (Stream<Path> jars = Files.list(Locations.installation().resolve("lib"))) {
                List<URL> urls = new ArrayList<>();
                for (Path jar : (Iterable<Path>) jars::iterator) {
                    urls.add(jar.toUri().toURL());
                }
                ClassLoader loader =
                        new URLClassLoader(
                                urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
                return loader.loadClass("io.waystation.launcher.Main")
                        .getMethod("execute", PrintWriter.class, PrintWriter.class, String[].class);
            } catch (IOException | ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** What a command printed, and its exit code. */
    public record Outcome(int code, String out, String err) {}

    /** Runs it to its end, with a text as its input. */
    public static Outcome run(String input, String... arguments)
            throws IOException, InterruptedException {
        return run(Map.of(), input, arguments);
    }

    /** The same with more variables in its environment. */
    public static Outcome run(Map<String, String> environment, String input, String... arguments)
            throws IOException, InterruptedException {
        return run(List.of(), environment, input, arguments);
    }

    /**
     * Whether this machine has {@code ip} and lets us have {@linkplain #runApart a network of our
     * own}.
     */
    public static boolean canRunApart() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(OWN_NETWORK);
        command.addAll(List.of("ip", "link"));
        return new ProcessBuilder(command).start().waitFor() == 0;
    }

    /** Runs it in a network namespace of its own, where it is root. */
    public static Outcome runApart(String... arguments) throws IOException, InterruptedException {
        return run(OWN_NETWORK, Map.of(), "", arguments);
    }

    private static Outcome run(
            List<String> prefix, Map<String, String> environment, String input, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(prefix);
        command.add(Locations.installation().resolve("bin/waystation").toString());
        command.addAll(List.of(arguments));
        Files.createDirectories(Locations.servers());
        Path in = Files.createTempFile(Locations.servers(), "cli", ".in");
        Path err = Files.createTempFile(Locations.servers(), "cli", ".err");
        Files.writeString(in, input);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectInput(in.toFile()).redirectError(err.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(environment);
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), out, Files.readString(err));
    }

    /**
     * Runs it in this JVM, for tests that give many commands: a process takes most of a second for
     * each. Not for commands that read an input.
     */
    public static Outcome runHere(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        try {
            int code =
                    (int)
                            Installed.EXECUTE.invoke(
                                    null, new PrintWriter(out), new PrintWriter(err), arguments);
            return new Outcome(code, out.toString(), err.toString());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the installed command", e);
        }
    }

    /** The same for the node with this home. */
    public static Outcome tell(Path home, String... command) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--home", home.toString()));
        return runHere(all.toArray(String[]::new));
    }
}
