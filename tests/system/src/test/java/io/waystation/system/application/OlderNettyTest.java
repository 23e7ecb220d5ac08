package io.waystation.system.application;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.PopOptions;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.Locations;
import io.waystation.wire.RemotingCommand;

import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Runs the client on Netty 4.1 alone, as Spring Boot 2 and 3 and RocketMQ's clients bring it. */
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class OlderNettyTest {

    /** Loaded without the test's own Netty. */
    public static final class Application {
        private Application() {}

        public static String sendAndReceive(String nameServers, String topic) {
            try (Waystation client =
                    Waystation.connect(ClientOptions.of(nameServers).callTimeoutMs(60_000))) {
                client.producer(ProducerOptions.group(topic).timeoutMs(60_000))
                        .send(Message.of(topic, "hello"));
                return client.popConsumer(PopOptions.group(topic).subscribe(topic, "*"))
                        .pop(1, 60_000)
                        .getFirst()
                        .message()
                        .text();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.9.8", "5.5.0"})
    void theClientWorksWithTheNettyOf(String rocketMq) throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (Class<?> type :
                List.of(Application.class, Waystation.class, RemotingCommand.class, Logger.class)) {
            classPath.add(type.getProtectionDomain().getCodeSource().getLocation());
        }
        for (Path jar : Locations.rocketMqJars(rocketMq)) {
            if (jar.getFileName().toString().matches("netty-.*-4\\.1\\..*")) {
                classPath.add(jar.toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(
                        classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertEquals(
                    "hello",
                    loader.loadClass(Application.class.getName())
                            .getMethod("sendAndReceive", String.class, String.class)
                            .invoke(
                                    null,
                                    TestCluster.shared().cluster().nameServers(),
                                    "netty-" + UUID.randomUUID()));
        }
    }
}
