package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Tests a broker's retention alarms and the actions that resolve them, in the console, the HTTP API
 * and the command line.
 */
@Tag("full")
@Tag("console")
final class RetentionConsoleTest {
    @Test
    @CarriesOut(
            view = "Overview",
            value = {"RELEASE_SPACE", "RESUME_RETENTION"})
    void alarmsOfferToResumeRetentionAndToReleaseSpace(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        // A disk usage limit of 1 % keeps the alarm active: any real disk exceeds it, even after
        // the test's few messages are deleted.
        try (ConsoleNode node =
                        ConsoleNode.start(
                                "broker.retention.diskPercent=1",
                                "store.segment.bytes=1048576",
                                "store.lmdb.bytes=65536");
                Browser browser = Browser.open(node.url(), "en-US")) {
            String group = node.brokerGroup();
            sendBacklog(node);
            node.restart(() -> recordLastRunFourDaysAgo(node));
            ConsoleNode.setUp(browser, node.home());
            browser.go("/");
            browser.seeText("#alarms", "is paused for 24 h");
            browser.click("#alarm-DISK_PRESSURE #alarm-details");
            browser.seeText("#alarms", "in topic backlog (no consumer group)");
            browser.picture("retention-alarms");
            assertApiRejectsUnclearRequests(node);

            assertTrue(
                    node.query("retention", "resume", group, "--dry-run")
                                    .findValue("pauseLeftMs")
                                    .asLong()
                            > 0);
            browser.click("#resume-retention");
            browser.click("#confirm");
            browser.seeGone("#resume-retention");
            assertEquals(
                    0,
                    node.run("retention", "resume", group, "--yes")
                            .findValue("pauseLeftMs")
                            .asLong());

            long unread =
                    node.query("retention", "release", group, "--dry-run")
                            .findValue("releaseUnread")
                            .asLong();
            browser.click("#release-space");
            browser.click("#confirm");
            browser.click("#application-warnings a");
            seeLoss(browser, unread);
            assertEquals(
                    unread,
                    node.query("retention", "show", group).findValue("unreadDeleted").asLong());
            assertEquals(
                    unread,
                    node.run("retention", "release", group, "--yes")
                            .findValue("unreadDeleted")
                            .asLong());
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    @Test
    @CarriesOut(view = "Overview", value = "CONFIRM_RETENTION")
    void aLimitFromAReplacedFileWaitsForConfirmation(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node =
                        ConsoleNode.start("store.segment.bytes=1048576", "store.lmdb.bytes=65536");
                Browser browser = Browser.open(node.url(), "en-US")) {
            sendBacklog(node);
            node.restart(() -> replaceEtc(node.home().resolve("etc")));
            ConsoleNode.setUp(browser, node.home());
            browser.go("/configuration/effective");
            browser.seeText("#effective", "settings file of");
            browser.picture("settings-in-force");

            browser.go("/");
            browser.seeText("#alarms", "wait for confirmation");
            browser.picture("retention-held");
            JsonNode held = node.query("retention", "show", node.brokerGroup());
            assertEquals(0, held.findValue("unreadDeleted").asLong());
            browser.click("#confirm-retention");
            browser.click("#confirm");
            browser.click("#application-warnings a");
            seeLoss(browser, held.findValue("confirmUnread").asLong());
            browser.seeGone("#confirm-retention");
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static void seeLoss(Browser browser, long messages) {
        browser.seeText("#alarms", messages + " messages of topic backlog were deleted unread");
    }

    @Test
    @CarriesOut(
            view = "Retention",
            value = {"SEE_TOPIC_POLICIES", "PUT_TOPIC_POLICY", "DELETE_TOPIC_POLICY"})
    @CarriesOut(view = "Topic", value = "PURGE_TOPIC")
    void aPolicyAndAPurgeArePreviewed(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US")) {
            sendBacklog(node);
            ConsoleNode.setUp(browser, node.home());
            browser.go("/topics");
            browser.openPage("topics/policies");
            browser.seeText("#policies", "14d");
            browser.click("#add-topic-policy");
            browser.type("#retention-pattern", "back*");
            browser.type("#retention-age", "30");
            browser.click("#submit");
            browser.seeText(".form-problem", "a number with a unit");
            browser.picture("topic-policy-form");
            browser.type("#retention-age", "30d");
            browser.click("#submit");
            browser.click("#confirm");
            browser.seeText("#policies", "30d");
            browser.picture("topic-policies");
            browser.rowAction("#policies", "back*", "delete-topic-policy");
            browser.click("#confirm");
            browser.seeTextGone("#policies", "30d");

            browser.go("/topics/details?name=backlog");
            browser.seeText("#message-count", "40");
            browser.click("#purge-topic");
            browser.seeText("body", "40 of them unread");
            browser.picture("topic-purge");
            browser.click("#submit");
            browser.seeTextGone("#message-count", "40");
            assertEquals(List.of(), node.bodies("backlog"));
            browser.seeText("#removals", "Purged or released");

            try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()));
                    Producer producer = client.producer(ProducerOptions.group("P"))) {
                producer.send(
                        Message.of("backlog", "later")
                                .withDeliveryTime(System.currentTimeMillis() + 3_600_000));
            }
            browser.click("#scheduled-messages");
            browser.seeText("#scheduled-summary", "messages: 1");
            browser.picture("topic-scheduled");
            browser.click("#submit");
            browser.click("#confirm");
            browser.seeText("#removals", "Scheduled and discarded");
            browser.picture("topic-removals");
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static void replaceEtc(Path etc) {
        try {
            Files.delete(etc.resolve("waystation.baseline"));
            Files.writeString(
                    etc.resolve("waystation.properties"),
                    "broker.retention.bytes = 2MB\n",
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertApiRejectsUnclearRequests(ConsoleNode node) throws Exception {
        Api api = new Api(node.url());
        assertEquals(200, api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD));
        assertTrue(api.get("/alarms").contains("\"RETENTION_PAUSED\""));
        String path = "/broker-groups/" + node.brokerGroup() + "/retention";
        assertEquals(400, api.call("POST", path + "/release", "{}"));
        assertEquals(400, api.call("POST", path + "/resume", "{\"dryRun\": true}"));
        assertEquals(404, api.call("GET", "/broker-groups/unknown/retention", ""));
    }

    private static void sendBacklog(ConsoleNode node) {
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()));
                Producer producer =
                        client.producer(ProducerOptions.group("backlog").timeoutMs(60_000))) {
            for (int i = 0; i < 40; i++) {
                producer.send(Message.of("backlog", "x".repeat(100_000)));
            }
        }
    }

    /**
     * Simulates four days of downtime by appending a retention checkpoint that is four days old to
     * the stopped node's log.
     */
    private static void recordLastRunFourDaysAgo(ConsoleNode node) {
        Path directory = node.home().resolve("data/groups").resolve(node.brokerGroup());
        try (GroupStore store =
                new LmdbGroupStoreProvider(Map.of())
                        .open(new GroupName(node.brokerGroup()), directory)) {
            LogBounds end = store.log().bounds();
            long nowMs = System.currentTimeMillis();
            BatchBuilder batch = new BatchBuilder(1_024);
            batch.begin(end.endPosition(), nowMs);
            batch.beginEntry(EntryKind.RETENTION, 1, 4 * Long.BYTES)
                    .putLong(nowMs - TimeUnit.DAYS.toMillis(4))
                    .put(new byte[3 * Long.BYTES]);
            batch.endEntry();
            store.log()
                    .append(
                            List.of(
                                    new LogFrame(
                                            end.lastIndex() + 1,
                                            end.lastTerm(),
                                            FrameKind.RECORD,
                                            batch.finish().bytes())),
                            () -> {});
        }
    }
}
