package io.waystation.wire.jms;

import static io.waystation.wire.jms.RecordingDriver.DROPPED;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.jms.RecordingDriver.Call;
import io.waystation.wire.jms.RecordingDriver.Socket;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;

final class ResumableLinkTest {
    private final RecordingDriver driver = new RecordingDriver();
    private final ResumableLink<Socket, Call> link = driver.link;
    private final Socket socket = driver.connect(1);

    @Test
    void theOldestUnansweredRequestBoundsTheWindow() {
        for (int i = 0; i <= JmsProtocol.SEQUENCE_WINDOW; i++) {
            driver.submit(JmsOperation.SEND);
        }
        driver.succeed(socket, socket.written.getLast());
        assertEquals(JmsProtocol.SEQUENCE_WINDOW, socket.written.size());
        driver.succeed(socket, socket.written.getFirst());
        assertEquals(JmsProtocol.SEQUENCE_WINDOW + 1, socket.written.size());
    }

    @Test
    void aRequestThatWaitsForAScanDoesNotBoundTheWindow() {
        driver.submit(JmsOperation.FLOW);
        for (int i = 0; i <= JmsProtocol.SEQUENCE_WINDOW; i++) {
            Call send = driver.submit(JmsOperation.SEND);
            assertEquals(send, socket.written.getLast());
            driver.succeed(socket, send);
        }
    }

    @Test
    void anOversizedRequestFailsWithoutBeingWritten() {
        JmsFields fields =
                new JmsFields().with(JmsField.BODY, new byte[JmsProtocol.REQUEST_BYTES_MAX]);
        assertEquals(List.of("LIMIT_EXCEEDED"), link.submit(JmsOperation.SEND, fields).outcomes);
        assertTrue(socket.written.isEmpty());
    }

    @Test
    void onlyTheDenialOfARepeatedRequestIsInDoubt() {
        Call repeated = driver.submit(JmsOperation.SEND);
        link.detach(socket, "Lost");
        Call fresh = driver.submit(JmsOperation.SEND);
        Socket next = driver.connect(1);
        driver.respond(next, repeated, JmsError.SECURITY.code());
        driver.respond(next, fresh, JmsError.SECURITY.code());
        assertEquals(List.of("INTERNAL"), repeated.outcomes);
        assertEquals(List.of("SECURITY"), fresh.outcomes);
    }

    @Test
    void aDriverMayEndTheLinkInsteadOfReportingDoubt() {
        driver.whenInDoubt = () -> link.end(JmsError.RECONNECT.exception("Ended"));
        Call repeated = driver.submit(JmsOperation.SEND);
        link.detach(socket, "Lost");
        driver.respond(driver.connect(1), repeated, JmsError.SECURITY.code());
        assertEquals(List.of("RECONNECT"), repeated.outcomes);
    }

    @Test
    void aForgottenConnectionRepeatsNothingThatItHasWritten() {
        Call written = driver.submit(JmsOperation.SEND);
        link.detach(socket, "Lost");
        Call queued = driver.submit(JmsOperation.SEND);
        link.forget();
        assertEquals(List.of("INTERNAL"), written.outcomes);
        assertFalse(resume().has(JmsField.EPOCH));
        assertTrue(accept(1));
        assertEquals(List.of(queued), List.copyOf(driver.connect(1).written));
    }

    @Test
    void anExpiryResetsTheProgressAndIsReportedUntilASocketIsAttached() {
        driver.succeed(socket, driver.submit(JmsOperation.SEND));
        driver.push(socket, new JmsFields().with(JmsField.DELIVERY_ID, 7L));
        driver.push(socket, new JmsFields());
        link.detach(socket, "Lost");
        assertFalse(accept(1));
        assertEquals(7, resume().get(JmsField.LAST_DELIVERY));

        assertTrue(accept(2));
        assertEquals(0, resume().get(JmsField.LAST_DELIVERY));
        assertFalse(resume().has(JmsField.SEQUENCE));
        assertTrue(accept(2));
        link.detach(driver.connect(2), "Lost");
        assertFalse(accept(2));
    }

    @Test
    void abandonedRequestsAreNeverWrittenAndAnAcknowledgementStartsANewEpoch() {
        Call send = driver.submit(JmsOperation.SEND);
        link.detach(socket, "Lost");
        link.abandonRequests(JmsError.CONNECTION_UNKNOWN.exception("Overdue"));
        assertEquals(List.of("CONNECTION_UNKNOWN"), send.outcomes);
        assertEquals(1, resume().get(JmsField.EPOCH));

        link.defer(() -> driver.submit(JmsOperation.ACKNOWLEDGE));
        link.abandonRequests(JmsError.CONNECTION_UNKNOWN.exception("Overdue"));
        assertEquals(2, resume().get(JmsField.EPOCH));
        assertTrue(accept(2));
        assertTrue(driver.connect(2).written.isEmpty());
    }

    @Test
    void refusingSparesEarlierRequestsAndEndingFailsThem() {
        Call earlier = driver.submit(JmsOperation.SEND);
        Call heartbeat = driver.submit(JmsOperation.HEARTBEAT);
        link.refuse(JmsError.RECONNECT.exception("Closing"));
        assertEquals(List.of("RECONNECT"), driver.submit(JmsOperation.SEND).outcomes);
        assertEquals(List.of(), earlier.outcomes);

        link.end(JmsError.CONNECTION_UNKNOWN.exception("Closed"));
        assertEquals(List.of("CONNECTION_UNKNOWN"), earlier.outcomes);
        assertEquals(List.of(DROPPED), heartbeat.outcomes);
        assertEquals(List.of(earlier, heartbeat), List.copyOf(socket.written));
        assertTrue(socket.isClosed);
    }

    @Test
    void aMasterIsUnresponsiveOnlyWhileAResponseIsAwaited() {
        advanceMs(999);
        assertTrue(link.heartbeatIfDue(1_000).isEmpty());
        assertEquals(0, link.unresponsiveMs());
        advanceMs(1);
        Call heartbeat = link.heartbeatIfDue(1_000).orElseThrow();
        advanceMs(300);
        assertTrue(link.heartbeatIfDue(1_000).isEmpty());
        driver.submit(JmsOperation.SEND);
        assertEquals(1_300, link.silenceMs());
        assertEquals(300, link.unresponsiveMs());

        driver.succeed(socket, heartbeat);
        advanceMs(20);
        assertEquals(20, link.unresponsiveMs());
        driver.push(socket, new JmsFields());
        assertEquals(0, link.silenceMs());
    }

    private JmsFields resume() {
        return link.resume(new JmsFields());
    }

    private boolean accept(long epoch) {
        return link.accept(new JmsFields().with(JmsField.EPOCH, epoch));
    }

    private void advanceMs(long durationMs) {
        driver.nowNs += TimeUnit.MILLISECONDS.toNanos(durationMs);
    }
}
