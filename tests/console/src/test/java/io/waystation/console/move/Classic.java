package io.waystation.console.move;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.ServerProcess;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerFactory;
import org.apache.activemq.broker.BrokerService;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** ActiveMQ Classic in a process of its own, started from the shop's {@code activemq.xml}. */
final class Classic implements AutoCloseable {
    private static final List<String> FILES =
            List.of("activemq.xml", "login.config", "users.properties", "groups.properties");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private final int openWirePort = FreePorts.allocate(3);
    private final int stompPort = openWirePort + 1;
    private final int webSocketPort = openWirePort + 2;
    private final Path conf;
    private final ServerProcess process;

    Classic(Path directory) throws IOException {
        conf = Files.createDirectories(directory.resolve("conf"));
        for (String name : FILES) {
            try (InputStream file = Classic.class.getResourceAsStream(name)) {
                Files.copy(file, conf.resolve(name));
            }
        }
        Files.write(
                conf.resolve("ports.properties"),
                List.of(
                        "port.openwire=" + openWirePort,
                        "port.stomp=" + stompPort,
                        "port.ws=" + webSocketPort));
        List<String> command =
                List.of(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx1g",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dactivemq.conf=" + conf,
                        "-Dactivemq.data=" + directory.resolve("data"),
                        "-Djava.security.auth.login.config=" + conf.resolve("login.config"),
                        "-cp",
                        CLASS_PATH,
                        Classic.class.getName(),
                        conf.resolve("activemq.xml").toString());
        process =
                ServerProcess.start(
                        new ServerProcess.Launch(
                                "classic", command, Map.of(), directory, Pattern.compile("^READY$")));
        process.awaitReady(TestCluster.LIMIT);
    }

    public static void main(String[] arguments) throws Exception {
        BrokerService broker = BrokerFactory.createBroker("xbean:file:" + arguments[0], true);
        System.out.println("READY");
        broker.waitUntilStopped();
    }

    String url() {
        return "tcp://127.0.0.1:" + openWirePort;
    }

    Site site() {
        return new Site(
                new ActiveMQConnectionFactory("failover:(" + url() + ")"),
                List.of(Integer.toString(stompPort)),
                "ws://127.0.0.1:" + webSocketPort);
    }

    /** Returns the files of the directory {@code conf}. */
    List<String> configuration() throws IOException {
        try (Stream<Path> files = Files.list(conf)) {
            return files.map(Path::toString).toList();
        }
    }

    /** Returns the jars that an administrator uploads for the bridges. */
    static List<String> clientJars() {
        return Stream.of(CLASS_PATH.split(File.pathSeparator))
                .filter(jar ->
                        jar.matches(".*/(activemq-client|hawtbuf|slf4j-api|jakarta.jms-api)-[^/]*"))
                .toList();
    }

    @Override
    public void close() {
        process.kill();
    }
}
