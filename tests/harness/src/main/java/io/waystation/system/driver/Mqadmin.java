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

/** The {@code mqadmin} of a client version, as its script starts it, but in this JVM. */
final class Mqadmin {
    /** Where the tools look for a name server, and leave the one of the last command. */
    private static final String NAME_SERVER = "rocketmq.namesrv.addr";

    /** Where the tools of 4.x look for a logging configuration. */
    private static final String HOME = "rocketmq.home.dir";

    private Mqadmin() {}

    /**
     * Standard output and error belong to the command while it runs.
     *
     * @param hook signs requests; 4.9.8 has its own, by the keys alone
     * @param keys file of the client user; empty: none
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

    /** The tools find the keys there by themselves. */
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
