package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.wire.jms.JmsAddress.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.jms.request.Caller;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests the limits of what a bridge can keep the routes from doing. */
final class JmsHandoverTest {
    private static final JmsAddress IN = queue("IN");
    private static final JmsAddress AUDIT = queue("AUDIT");

    private final JmsNode node = JmsNode.withReliableDisk(1);
    private final ModelClient bridge =
            node.connect(JmsProtocol.BRIDGE_PREFIX + "all", Caller.UNRESTRICTED);

    @Test
    void aRemoteCopyIsDroppedOnlyIfTheRouteExistedWhenItsOriginalArrived() {
        bridge.configure(AUDIT, "messagesMax", 0L);
        bridge.send(message(IN, "before"));
        bridge.putRoute("audit copy queue://IN queue://AUDIT");
        bridge.send(message(IN, "after"));

        List<JmsFields> originals = bridge.receive(bridge.open(IN), 2);
        for (int i = 0; i < 2; i++) {
            bridge.send(
                    message(AUDIT, "remote " + i)
                            .with(JmsField.COPY_OF, IN)
                            .with(JmsField.ARRIVAL, originals.get(i).get(JmsField.ARRIVAL)));
        }
        assertEquals(List.of("after", "remote 0"), bridge.consume(bridge.open(AUDIT)));
    }

    /**
     * Never rewrite the fixture after a release. {@code -Djms.deadLetterFixture=FILE} writes a new
     * one.
     */
    @Test
    void aStoredDeadLetterOfAnotherBrokerReturnsToItsOrigin() throws IOException {
        JmsAddress deadLetters = queue("ActiveMQ.DLQ");
        bridge.configure(IN, "messagesMax", 0L);
        bridge.send(
                message(deadLetters, "dead")
                        .with(JmsField.DEAD_LETTER, true)
                        .with(
                                JmsField.PROPERTIES,
                                Map.of(
                                        "JMS_WaystationOrigin",
                                        "IN",
                                        "JMS_WaystationOriginKind",
                                        "queue")));
        if (System.getProperty("jms.deadLetterFixture") != null) {
            Files.write(
                    Path.of(System.getProperty("jms.deadLetterFixture")),
                    LogFixtures.recordsOf(node));
        }
        ModelClient operator =
                LogFixtures.restore(LogFixtures.read("bridged-dead-letter-7.base64"))
                        .connect(Caller.UNRESTRICTED);
        assertEquals(
                1,
                operator.transfer(
                        JmsCommand.RETRY, new JmsFields().with(JmsField.DESTINATION, deadLetters)));
        assertEquals(List.of("dead"), operator.consume(operator.open(IN)));
    }

    @Test
    void aRouteBehindAnotherStillCopiesToWhatTheFirstPassesOver() {
        bridge.putRoute("first copy queue://IN queue://AUDIT,queue://NEXT");
        bridge.putRoute("second copy queue://NEXT queue://AUDIT");
        bridge.call(
                JmsOperation.SEND,
                Requests.messages(message(IN, "bridged"))
                        .with(
                                JmsField.COPIED_TO,
                                List.of(new JmsFields().with(JmsField.DESTINATION, AUDIT))));
        assertEquals(List.of("bridged"), bridge.consume(bridge.open(AUDIT)));
    }
}
