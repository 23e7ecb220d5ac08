package io.waystation.jmstests.protocols;

import static io.waystation.jmstests.protocols.AmqpClient.uint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.QueuePlugins;

import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Rejected;
import org.apache.qpid.proton.amqp.messaging.Target;
import org.apache.qpid.proton.amqp.transaction.Coordinator;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.amqp.transport.Attach;
import org.apache.qpid.proton.amqp.transport.Begin;
import org.apache.qpid.proton.amqp.transport.Close;
import org.apache.qpid.proton.amqp.transport.End;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.amqp.transport.Flow;
import org.apache.qpid.proton.amqp.transport.Open;
import org.apache.qpid.proton.amqp.transport.Role;
import org.apache.qpid.proton.amqp.transport.Transfer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Tests the frames that break AMQP's rules, and the request for an echo. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class AmqpViolationsTest {
    private static final int UNKNOWN_HANDLE = 77;

    private final String queue = "AMQP." + UUID.randomUUID();
    @AutoClose private AmqpClient client;
    @AutoClose private AmqpClient other;
    private int out;
    private int in;
    private AmqpClient.Received held;

    /** The client holds one message, which must return to the queue after its fault. */
    @BeforeEach
    void holdAMessage() throws IOException {
        client = connect(_ -> {});
        other = connect(_ -> {});
        out = client.sender(queue);
        in = client.receiver(queue);
        client.send(out, new AmqpValue("held"));
        client.flow(in, 0, 1, false);
        held = client.receive();
    }

    @ParameterizedTest
    @CsvSource({
        "no id, amqp:not-allowed, delivery-id",
        "skipped id, amqp:not-allowed, delivery-id",
        "no tag, amqp:invalid-field, delivery-tag",
        "resumed, amqp:not-implemented, resumption",
        "wrong link, amqp:not-allowed, receives",
        "other id, amqp:not-allowed, delivery-id",
        "other tag, amqp:invalid-field, delivery-tag",
        "other format, amqp:invalid-field, message-format"
    })
    void aMalformedTransferStoresNothing(String fault, String condition, String text)
            throws IOException {
        Consumer<Transfer> change =
                transfer -> {
                    switch (fault) {
                        case "no id" -> transfer.setDeliveryId(null);
                        case "skipped id" -> transfer.setDeliveryId(uint(9));
                        case "no tag" -> transfer.setDeliveryTag(null);
                        case "resumed" -> transfer.setResume(true);
                        case "wrong link" -> transfer.setHandle(uint(in));
                        case "other id" -> transfer.setDeliveryId(uint(2));
                        case "other tag" -> transfer.setDeliveryTag(new Binary(new byte[] {9}));
                        default -> transfer.setMessageFormat(uint(1));
                    }
                };
        int bytes = fault.startsWith("other") ? 10_000 : 1;
        client.transfer(out, client.encode(new Data(new Binary(new byte[bytes]))), _ -> {}, change);
        expectClose(client, condition, text);
        expectOnlyTheHeldMessage();
    }

    @Test
    void aContinuationMayRepeatTheFieldsOfItsFirstTransfer() throws IOException {
        Binary body = new Binary(new byte[10_000]);
        client.transfer(
                out,
                client.encode(new Data(body)),
                _ -> {},
                last -> {
                    last.setDeliveryId(uint(1));
                    last.setDeliveryTag(new Binary(new byte[] {1}));
                    last.setMessageFormat(uint(0));
                });
        other.flow(other.receiver(queue), 0, 1, false);
        assertEquals(body, other.receive().section(Data.class).getValue());
    }

    @ParameterizedTest
    @ValueSource(strings = {"flow", "transfer", "detach"})
    void anUnknownHandleEndsOnlyItsSession(String frame) throws IOException {
        byte[] message = client.encode(new AmqpValue("discarded"));
        switch (frame) {
            case "flow" -> client.flow(UNKNOWN_HANDLE, 0, 1, false);
            case "detach" -> client.detach(UNKNOWN_HANDLE);
            default ->
                    client.transfer(
                            out, message, first -> first.setHandle(uint(UNKNOWN_HANDLE)), _ -> {});
        }
        client.transfer(out, message, _ -> {}, _ -> {});
        expectError(client.expect(End.class).getError(), "amqp:session:unattached-handle", "77");
        expectOnlyTheHeldMessage();
        client.write(new End());
        client.begin();
        client.expect(Begin.class);
        client.disconnect();
    }

    /** The frames that the failed session discards may have belonged to the transaction. */
    @Test
    void aFailedSessionFailsTheOpenTransactions() throws IOException {
        int coordinator = client.attach(new Coordinator());
        TransactionalState within = client.declare(coordinator);
        client.settle(held, within);
        client.channel = 1;
        client.begin();
        client.expect(Begin.class);
        client.detach(UNKNOWN_HANDLE);
        client.expect(End.class);
        client.channel = 0;
        assertInstanceOf(Rejected.class, client.commit(coordinator, within));
        expectOnlyTheHeldMessage();
    }

    @ParameterizedTest
    @CsvSource({
        "0, true, amqp:session:handle-in-use, handle 0",
        "5000, true, amqp:connection:framing-error, handle-max",
        "2, false, amqp:invalid-field, initial-delivery-count"
    })
    void aBadAttachClosesTheConnection(int handle, boolean hasCount, String condition, String text)
            throws IOException {
        Attach attach = new Attach();
        attach.setName("bad");
        attach.setHandle(uint(handle));
        attach.setRole(Role.SENDER);
        attach.setTarget(new Target());
        attach.setInitialDeliveryCount(hasCount ? uint(0) : null);
        client.write(attach);
        expectClose(client, condition, text);
        expectOnlyTheHeldMessage();
    }

    @Test
    void anOpenNeedsAContainerId() throws IOException {
        client.writeFrame(HexFormat.of().parseHex("00531045"), new byte[0]);
        expectClose(client, "amqp:invalid-field", "container-id");
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-frame-size", "idle-time-out"})
    void aBadOpenGetsAnOpenAndThenAnError(String field) throws IOException {
        Consumer<Open> change =
                field.equals("max-frame-size")
                        ? open -> open.setMaxFrameSize(uint(511))
                        : open -> open.setIdleTimeOut(uint(99));
        try (AmqpClient refused = connect(change)) {
            expectClose(refused, "amqp:invalid-field", field);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, second", "1, channel 0"})
    void anOpenOutOfPlaceClosesTheConnection(int channel, String text) throws IOException {
        Open open = new Open();
        open.setContainerId("again");
        client.channel = channel;
        client.write(open);
        expectClose(client, "amqp:not-allowed", text);
    }

    @Test
    void theSmallestFrameSizeWorks() throws IOException {
        Binary body = new Binary(new byte[2_000]);
        client.send(out, new Data(body));
        try (AmqpClient small = connect(open -> open.setMaxFrameSize(uint(512)))) {
            small.flow(small.receiver(queue), 0, 1, false);
            assertEquals(body, small.receive().section(Data.class).getValue());
        }
    }

    @Test
    void anEchoReturnsTheStateOfItsLink() throws IOException {
        assertEquals(List.of(in, 1, 5), stateOf(client.echo(in, 1, 5)));
        // This stop has crossed the delivery, which leaves no credit instead of a negative one.
        assertEquals(List.of(in, 1, 0), stateOf(client.echo(in, 0, 0)));
        int credit = (int) client.awaitCredit(out);
        assertEquals(List.of(out, 1, credit), stateOf(client.echo(out, 1, credit)));
    }

    private static List<Integer> stateOf(Flow flow) {
        return List.of(
                flow.getHandle().intValue(),
                flow.getDeliveryCount().intValue(),
                flow.getLinkCredit().intValue());
    }

    private static AmqpClient connect(Consumer<Open> onOpen) throws IOException {
        return new AmqpClient(QueuePlugins.shared().port("amqp"), Integer.MAX_VALUE, onOpen);
    }

    private static void expectClose(AmqpClient closed, String condition, String text)
            throws IOException {
        expectError(closed.expect(Close.class).getError(), condition, text);
        IOException end = assertThrows(IOException.class, () -> closed.expect(Object.class));
        assertFalse(end instanceof SocketTimeoutException, "The socket is still open");
    }

    private static void expectError(ErrorCondition error, String condition, String text) {
        assertEquals(condition, error.getCondition().toString(), error::toString);
        assertTrue(error.getDescription().contains(text), error::toString);
    }

    private void expectOnlyTheHeldMessage() throws IOException {
        int receiver = other.receiver(queue);
        other.flow(receiver, 0, 1, false);
        assertEquals("held", other.receive().value());
        other.send(other.sender(queue), new AmqpValue("end"));
        other.flow(receiver, 1, 1, false);
        assertEquals("end", other.receive().value());
    }
}
