package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.wire.jms.JmsAddress.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.jms.request.Caller;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;

import java.util.List;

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
