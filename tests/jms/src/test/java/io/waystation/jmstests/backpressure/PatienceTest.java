package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.jmstests.protocols.AmqpClient;
import io.waystation.system.server.CommandLine;
import io.waystation.system.server.Prerequisites;

import jakarta.jms.InvalidClientIDException;

import org.apache.qpid.proton.amqp.Symbol;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tests that the node tells a slow client from a silent one. Each test waits for about a minute.
 */
@Tag("full")
@Tag("jms")
@Execution(ExecutionMode.CONCURRENT)
class PatienceTest extends BackPressureFixture {
    private static final String PYTHON = "/usr/bin/python3";

    /** Longer than any timeout of the node. */
    private static final Duration SLOW_PHASE = Duration.ofSeconds(75);

    private static final String SLOW_READER =
            """
            import sys, threading, time, stomp

            port, queue, backlog, slow_seconds = sys.argv[1:]
            slow_until = time.monotonic() + int(slow_seconds)
            bodies = set()
            ended = threading.Event()

            class Listener(stomp.ConnectionListener):
                def on_message(self, frame):
                    if time.monotonic() < slow_until:
                        time.sleep(0.2)
                    bodies.add(frame.body)
                    if len(bodies) == int(backlog):
                        ended.set()

                def on_disconnected(self):
                    ended.set()

            connection = stomp.Connection12([("127.0.0.1", int(port))], heartbeats=(10000, 10000))
            connection.set_listener("slow", Listener())
            connection.connect(wait=True)
            connection.subscribe("/queue/" + queue, id="s", ack="auto")
            ended.wait(int(slow_seconds) + 120)
            print(len(bodies))
            """;

    @Test
    void aSlowReaderWithHeartbeatsGetsItsWholeBacklog() throws Exception {
        Prerequisites.require(
                Files.isExecutable(Path.of(PYTHON))
                        && new ProcessBuilder(PYTHON, "-c", "import stomp").start().waitFor() == 0,
                "install python3-stomp");
        int backlog = 20_000;
        Sender sender = sender(Style.STOMP_WITHOUT_RECEIPT, queue);
        sender.send(numbers(backlog), KB);
        sender.leave();
        String output =
                CommandLine.runProgram(
                        List.of(
                                PYTHON,
                                "-c",
                                SLOW_READER,
                                "" + nodes.port("stomp"),
                                queue,
                                "" + backlog,
                                "" + SLOW_PHASE.toSeconds()));
        assertEquals("" + backlog, output.strip());
    }

    /** Each sends more than the node and the sockets hold, so its heartbeats cannot arrive. */
    @ParameterizedTest
    @EnumSource(names = {"OPENWIRE_ASYNC", "AMQP_NON_PERSISTENT", "STOMP_WITHOUT_RECEIPT"})
    void aPausedSenderStaysConnected(Style style) throws Exception {
        nodes.limit(queue, 10, FOR_EVER);
        Sender sender = sender(style, queue);
        CompletableFuture<Void> sending =
                Background.start(() -> {
                    sender.send(numbers(2_000), 100 * KB);
                    sender.leave();
                });
        assertThrows(
                TimeoutException.class,
                () -> sending.get(SLOW_PHASE.toSeconds(), TimeUnit.SECONDS));
        receiver("stomp", queue).expect(numbers(2_000));
        Background.finish(List.of(sending), WAIT);
    }

    @Test
    void aSilentAmqpConsumerLosesItsMessagesAndItsClientIdWithinAMinute() throws Exception {
        store(queue, List.of("held"));
        long closes = nodes.closes("amqp", "silent");
        AmqpClient silent =
                closeLater(
                        new AmqpClient(
                                nodes.port("amqp"),
                                1,
                                open -> {
                                    open.setContainerId(name);
                                    open.setDesiredCapabilities(
                                            Symbol.valueOf("sole-connection-for-container"));
                                }));
        silent.flow(silent.receiver(queue), 0, 1, false);
        assertEquals("held", silent.receive().value());
        assertThrows(InvalidClientIDException.class, () -> connect("amqp", "clientID=" + name));
        assertEquals("held", receiver("stomp", queue).poll(Duration.ofMinutes(1)));
        assertEquals(name, connect("amqp", "clientID=" + name).getClientID());
        await().until(() -> nodes.closes("amqp", "silent") == closes + 1);
    }
}
