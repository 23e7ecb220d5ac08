package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.system.server.Prerequisites;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.SmallDisk;
import io.waystation.wire.body.MessageQueue;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Fills a small disk with unread messages, and frees it with the buttons of the alarm. */
@Tag("full")
@Tag("console")
final class BacklogAlarmConsoleTest {
    private static final String BODY = "x".repeat(250_000);
    private static final String ALARM = "#alarm-DISK_HOLDERS";

    @Test
    @CarriesOut(
            view = "Overview",
            value = {"DELETE_GROUP", "PURGE_TOPIC"})
    void oneButtonEndsTheRefusalsThatABacklogCauses(TestInfo test) {
        Browser.assumeInstalled();
        Path home = ServerKind.WAYSTATION.newDirectory();
        Optional<SmallDisk> mounted = SmallDisk.over(home, 240);
        Prerequisites.require(mounted.isPresent(), "no right to mount: unshare --mount fails");
        try (SmallDisk disk = mounted.orElseThrow();
                ConsoleNode node =
                        ConsoleNode.startOn(
                                disk,
                                home,
                                "broker.defaultQueues=1",
                                "store.journal.fileBytes=1MB",
                                "store.journal.firstFileBytes=1MB",
                                "store.journal.bytesMax=8MB",
                                "store.journal.diskReserveBytes=2MB",
                                "store.segment.bytes=8MB",
                                "store.lmdb.bytes=1MB");
                Browser browser = Browser.open(node.url(), "en-US");
                Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()));
                Producer producer = client.producer(ProducerOptions.group("P").timeoutMs(3_000))) {
            ConsoleNode.setUp(browser, disk.file(""));
            MessageQueue orders = new MessageQueue("orders", node.brokerGroup(), 0);
            Puller billing = client.puller("billing");
            await().until(() -> isStored(producer, "orders"));
            client.puller("audit").commit(orders, 0);
            billing.commit(orders, 0);
            await().until(() -> !isStored(producer, "orders"));
            billing.commit(orders, billing.maxOffset(orders));

            browser.go("/");
            browser.seeText(ALARM, "Consumer group audit holds");
            browser.picture("backlog-alarm");
            assertEquals(0, billing.minOffset(orders));
            browser.click("#delete-holder");
            browser.click("#confirm");
            browser.seeGone(ALARM);
            await().until(() -> isStored(producer, "orders"));

            await().until(() ->
                    !isStored(producer, "logs") && isHolder(client, node, "topic logs"));
            browser.seeText(ALARM, "that no consumer group reads");
            browser.click("#purge-holder");
            browser.click("#confirm");
            browser.seeGone(ALARM);
            await().until(() -> isStored(producer, "logs"));
            AuditRecords.check(test, List.of(disk.file("")));
        }
    }

    private static boolean isStored(Producer producer, String topic) {
        try {
            producer.send(Message.of(topic, BODY));
            return true;
        } catch (WaystationException refused) {
            return false;
        }
    }

    private static boolean isHolder(Waystation client, ConsoleNode node, String subject) {
        return ReplicaAlarm.listIn(client.admin().brokerRuntime(node.broker())).stream()
                .anyMatch(alarm ->
                        alarm.kind().equals("DISK_HOLDERS") && alarm.subject().equals(subject));
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(10));
    }
}
