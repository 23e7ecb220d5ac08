package io.waystation.simulation.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.jms.WaystationConnectionFactory;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import javax.jms.JMSContext;
import javax.jms.Queue;
import javax.jms.TextMessage;

/** Tests a JMS listener while its only node is down. */
@Tag("full")
@Tag("clients")
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class JmsOutageTest {
    /** The timeout of calls is exceeded with {@code -Doutage.seconds=125}. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenerContinuesByDefault(boolean losesData, @TempDir Path directory) throws Exception {
        BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        try (Gateways node =
                        new Gateways(directory, 1, EchoProtocol.NAME, EchoProtocol::new, Map.of());
                JMSContext listener =
                        new WaystationConnectionFactory("waystation://" + node.nameServer())
                                .createContext();
                JMSContext sender = listener.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            Queue queue = listener.createQueue("orders");
            listener.setExceptionListener(events::add);
            listener.createConsumer(queue).setMessageListener(events::add);
            node.kill(0);
            assertNull(events.poll(Long.getLong("outage.seconds", 2), TimeUnit.SECONDS));

            if (losesData) {
                Files.move(node.node(0).data(), directory.resolve("lost"));
                Files.createDirectory(node.node(0).data());
            }
            node.start(0);
            sender.createProducer().send(queue, "a");
            assertEquals(
                    "a",
                    assertInstanceOf(TextMessage.class, events.poll(60, TimeUnit.SECONDS))
                            .getText());
        }
    }
}
