package io.waystation.simulation.limits;

import static io.waystation.simulation.limits.Requests.body;
import static io.waystation.simulation.limits.Requests.committingPull;
import static io.waystation.simulation.limits.Requests.messages;
import static io.waystation.simulation.limits.Requests.pop;
import static io.waystation.simulation.limits.Requests.property;
import static io.waystation.simulation.limits.Requests.pull;
import static io.waystation.simulation.limits.Requests.send;
import static io.waystation.simulation.limits.Requests.sendBack;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Tests recovery of a store that an older build (fe3234f) left unusable. In that build, a message
 * with very large properties blocked the timers, and an offset commit with a very long consumer
 * group name stopped the broker group.
 */
final class StuckStoreTest {
    @Test
    void recoversEverythingThatWasAcknowledged(@TempDir Path directory) throws IOException {
        unzip(directory);
        try (OneBroker broker = new OneBroker(directory)) {
            assertEquals("timer", body(broker.message("Other", 0)));
            PoisonInputTest.assertIntact(broker.message("%RETRY%g", 0));
            StoredMessage dead = broker.message("%DLQ%g", 0);
            PoisonInputTest.assertIntact(dead);
            RemotingCommand view =
                    RemotingCommand.request(RequestCode.VIEW_MESSAGE_BY_ID)
                            .add("offset", dead.physicalOffset());
            PoisonInputTest.assertIntact(messages(broker.ok(view)).getFirst());
            PoisonInputTest.assertIntact(
                    broker.receive(() -> pop("p", "Orders", 60_000)).getFirst());
            PoisonInputTest.assertIntact(
                    broker.receive(() -> pop("p", "%DLQ%g", 60_000)).getFirst());
            broker.ok(send("Orders", "next", ""));
            assertEquals(List.of(), List.copyOf(broker.failures));
        }
    }

    private static void unzip(Path directory) throws IOException {
        try (ZipInputStream zip =
                new ZipInputStream(
                        StuckStoreTest.class.getResourceAsStream("/stuck-store-fe3234f.zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path file = directory.resolve(entry.getName());
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
    }

    /**
     * Writes the test fixture to the given directory. Must be run against the classes of build
     * fe3234f.
     */
    public static void main(String[] arguments) {
        try (OneBroker broker = new OneBroker(Path.of(arguments[0]))) {
            broker.ok(send("Orders", "large", PoisonInputTest.LARGE_PROPERTIES));
            StoredMessage large = broker.message("Orders", 0);
            broker.ok(sendBack("g", large, -1));
            broker.ok(pop("p", "Orders", 1));
            broker.await(
                    "the POP retry",
                    () -> broker.call(pull("p", "%RETRY%p_Orders", 0, 0)).bodyLength() > 0);
            broker.ok(sendBack("g", large, 0));
            broker.ok(send("Other", "timer", property("TIMER_DELAY_MS", 500)));
            broker.await("blocked timers", () -> !broker.failures.isEmpty());
            broker.ok(committingPull("g".repeat(391), "Orders"));
            broker.await("a stopped group", () -> !broker.isMaster());
            // Halt without a shutdown, so that the offset commit stays in the journal and is
            // applied again at the next start.
            Runtime.getRuntime().halt(0);
        }
    }
}
