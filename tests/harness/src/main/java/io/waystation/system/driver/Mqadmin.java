package io.waystation.system.driver;

import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.tools.command.MQAdminStartup;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a client version's {@code mqadmin} tool in this JVM, with the setup that its start script
 * provides.
 */
final class Mqadmin {
    /**
     * The system property from which the tools read the name server address. Each command also
     * overwrites it.
     */
    private static final String NAME_SERVER = "rocketmq.namesrv.addr";

    /**
     * The system property for the home directory, in which the 4.x tools find their logging
     * configuration.
     */
    private static final String HOME = "rocketmq.home.dir";

    private Mqadmin() {}

    /**
     * Runs an {@code mqadmin} command and returns its output. Standard output and error are
     * redirected for the whole JVM while it runs.
     *
     * @param hook the RPC hook that signs requests; version 4.9.8 instead creates its own hook from
     *     the credentials file
     * @param keys the path of the client user's credentials file, or empty for none
     */
    static String run(String nameServer, @Nullable RPCHook hook, String keys, String... command) {
        System.setProperty(HOME, home(keys).toString());
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("-n", nameServer));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = System.out;
        PrintStream error = System.err;
        try (PrintStream captured = new PrintStream(printed, true, StandardCharsets.UTF_8)) {
            System.setOut(captured);
            System.setErr(captured);
            MQAdminStartup.main0(arguments.toArray(String[]::new), hook);
        } finally {
            System.setOut(out);
            System.setErr(error);
            System.clearProperty(NAME_SERVER);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }

    /**
     * Prepares the home directory of RocketMQ's admin tools, which load the credentials file from
     * there automatically.
     */
    private static Path home(String keys) {
        Path home = Path.of(System.getProperty("user.home"), "tools");
        Path logging = home.resolve("conf/logback_tools.xml");
        try {
            Files.createDirectories(home.resolve("conf"));
            Files.writeString(logging, "<configuration/>");
            Path tools = home.resolve("conf/tools.yml");
            Files.deleteIfExists(tools);
            if (!keys.isEmpty()) {
                Files.copy(Path.of(keys), tools);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return home;
    }
}
