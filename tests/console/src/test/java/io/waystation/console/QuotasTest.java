package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.RocketClient;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

import java.util.List;
import java.util.Objects;

/** Manages quotas in the browser and on the command line, and slows RocketMQ's producers down. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("console")
final class QuotasTest {
    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;

    @BeforeAll
    void start() {
        Browser.assumeInstalled();
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), "en-US");
        ConsoleNode.setUp(browser, node.home());
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, List.of(node.home()));
    }

    @Test
    @CarriesOut(
            view = "Rate limits",
            value = {"SEE_QUOTAS", "PUT_QUOTA", "DELETE_QUOTA"})
    void aSendQuotaSlowsProducersDownUntilItIsDeleted() {
        browser.go("/quotas");
        browser.click("#add-send-quota");
        browser.type("#quota-name", "*");
        browser.type("#quota-topic", "no spaces");
        browser.type("#quota-rate", "2");
        browser.click("#submit");
        browser.seeText("#quota-topic", "application topic");
        browser.type("#quota-topic", "orders");
        browser.click("#submit");
        browser.seeGone("#quota-name");
        browser.seeText("#quotas", "Not limiting");

        for (ClientVersion version : List.of(ClientVersion.V4_9_8, ClientVersion.V5_5_0)) {
            try (RocketClient client = version.connect(node.nameServer())) {
                Producer producer = client.producer(ProducerOptions.of("shop").retries(0));
                for (int i = 0; i < 6; i++) {
                    assertTrue(producer.send(Outgoing.of("orders", "order " + i)).ok());
                }
                // The state lasts for ten seconds, which closing a client can take.
                browser.seeText("#quotas", "Limiting");
            }
        }
        browser.picture("quotas");
        assertEquals(12, node.bodies("orders").size());

        browser.rowAction("#quotas", "orders", "delete-quota");
        browser.click("#confirm");
        browser.seeTextGone("#quotas", "orders");
        changeAQuotaOfTheCommandLine();
    }

    @Test
    void aStorageQuotaRefusesDefaultClientsAndShowsWhoHoldsTheSpace() {
        node.run("retention", "set", "logs", "--quota", "1KiB");
        node.run("send", "logs", "x".repeat(2_000));
        for (ClientVersion version : List.of(ClientVersion.V4_9_8, ClientVersion.V5_5_0)) {
            try (RocketClient client = version.connect(node.nameServer())) {
                Producer producer = client.producer(ProducerOptions.of("logger"));
                ClientFailure refused =
                        assertThrows(
                                ClientFailure.class,
                                () -> producer.send(Outgoing.of("logs", "more")));
                assertEquals(ResponseCode.STORAGE_QUOTA_EXCEEDED, refused.code());
                String text = refused.toString();
                assertTrue(text.contains("storage quota exceeded: topic logs"), text);
                assertFalse(text.contains("still failed"), "the client does not retry");
                assertTrue(producer.send(Outgoing.of("payments", "paid")).ok());
            }
        }

        browser.go("/");
        browser.click("#application-warnings a");
        browser.seeText("#alarms", "refuses sends to topic logs");
        browser.click("#alarm-TOPIC_QUOTA_REACHED .remedy");
        browser.seeText("#flow", "Refused");
        browser.openPage("broker-groups/storage");
        browser.seeText("#usage", "Sends refused");
        browser.seeText("#usage", "No consumer");
        browser.picture("storage");
        browser.type("#storage-name", "pay");
        browser.seeTextGone("#usage", "logs");
        browser.seeText("#usage", "payments");
    }

    @Test
    void drainingATopicKeepsItsReadQueues() {
        node.run("topic", "create", "archive", "--queues", "6", "--write-queues", "2");
        browser.go("/topics");
        browser.rowAction("#topics", "archive", "change-topic");
        browser.click("#topic-drained label");
        browser.click("#submit");
        browser.seeGone("#topic-queues");

        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            TopicConfig drained =
                    Objects.requireNonNull(client.admin().topicSettings().get("archive"));
            assertEquals(List.of(6, 0), List.of(drained.readQueueNums(), drained.writeQueueNums()));
        }
        browser.seeText("#topics", "Drained");
        browser.go("/topics/details?name=archive");
        browser.seeText("#drained", "0 write queues");
    }

    private void changeAQuotaOfTheCommandLine() {
        node.run("rate-limit", "set", "bills", "--group", "billing", "--rate", "50");
        browser.seeText("#quotas", "billing");
        browser.rowAction("#quotas", "billing", "change-quota");
        browser.type("#quota-backlog", "700");
        browser.click("#submit");
        browser.seeGone("#quota-name");
        JsonNode listed = node.run("rate-limit", "list");
        assertEquals(50, listed.findValue("messagesPerSecond").asInt());
        assertEquals(700, listed.findValue("backlogMessages").asInt());
        node.run("rate-limit", "delete", "bills", "--group", "billing");
        browser.seeTextGone("#quotas", "billing");
    }
}
