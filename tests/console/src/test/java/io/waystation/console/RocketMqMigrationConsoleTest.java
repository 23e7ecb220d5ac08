package io.waystation.console;

import static java.nio.charset.StandardCharsets.UTF_16;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.system.server.MigrationSource;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.openqa.selenium.By;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Migrates from RocketMQ 5.5 to a standalone node with the same broker name, entirely in the
 * browser.
 */
@Tag("full")
@Tag("migration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RocketMqMigrationConsoleTest {
    private static final ClientVersion VERSION = ClientVersion.V5_5_0;
    private static final PushOptions BILLING =
            PushOptions.of("billing", "orders").commitEveryMs(500);

    private final Set<String> sent = new HashSet<>();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;
    @AutoClose private MigrationSource source;

    @BeforeAll
    void start() {
        Browser.assumeInstalled();
        source = new MigrationSource(VERSION, MigrationSource.Shape.ONE_MASTER);
        source.start("orders", "invoices");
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
            view = "Migration",
            value = {
                "SEE_MIGRATION",
                "RENAME_BROKER_GROUP",
                "START_MIGRATION",
                "MIGRATE_TOPICS",
                "END_MIGRATION"
            })
    void migratesAnApplication() throws IOException {
        browser.go("/plugins");
        browser.click("#install-migration-rocketmq");
        browser.seeNotification("Migration");
        browser.go("/migration");
        renameBrokerGroup();
        try (RocketClient old = VERSION.connect(source.server().nameServer(), source.user())) {
            old.pushConsumer(BILLING, this::receive);
            sendUntilAt(old.producer("shop"), "broker-a");
            old.producer("clerk").send(Outgoing.of("invoices", "never read"));
            startMigration();
            browser.seeText("#migration-clients", "Not joined");
            browser.seeText("#migration-step", node.nameServer());
            browser.picture("migration-join");
            browser.rowAction("#migration-topics", "orders", "switch-topic");
            browser.seeText("#preview", "would miss its queues");
            browser.picture("migration-refused");
        }
        browser.go("/migration");
        try (RocketClient joined = VERSION.connect(node.nameServer(), source.user())) {
            joined.pushConsumer(BILLING, this::receive);
            Producer producer = joined.producer("shop");
            sendUntilAt(producer, "broker-a");
            browser.seeText("#migration-joined", "2 / 2");
            moveTopics(producer);
            seeInChinese();
            finish();
            sendUntilAt(producer, "waystation-a");
            browser.until("all messages", () -> received.equals(sent));
        }
    }

    private void renameBrokerGroup() {
        enterSource("not-the-secret");
        browser.click("#submit");
        browser.seeText(".form-problem", "keys of a RocketMQ administrator");
        browser.picture("migration-source");
        browser.type("#migration-secretKey", MigrationSource.ADMIN_SECRET);
        browser.click("#submit");
        browser.seeGone("#migration-from");
        browser.see("#migration-name");
        browser.click("#submit");
        browser.click("#confirm");
        browser.until(
                "the restart", () -> Files.exists(node.home().resolve("data/groups/waystation-a")));
        browser.seeGone("#restarts");
        browser.seeText("#migration-step", "No migration is running");
    }

    private void enterSource(String secretKey) {
        browser.click("#start-migration");
        browser.type("#migration-from", source.server().nameServer());
        browser.type("#migration-routeRefreshSeconds", "1");
        browser.type("#migration-accessKey", MigrationSource.ADMIN);
        browser.type("#migration-secretKey", secretKey);
    }

    private void assessWithAclFile(String name, String text) throws IOException {
        browser.upload(
                "#upload",
                Files.writeString(source.adminKeys().resolveSibling(name), text, UTF_16));
        browser.until(
                "the upload",
                () -> name.equals(browser.see("#migration-acl input").getDomProperty("value")));
        browser.click("#submit");
    }

    private void seeInChinese() {
        browser.choose("#language", "中文");
        browser.seeText("#migration-step", "下一步");
        browser.picture("migration-zh");
        browser.go("/operations");
        browser.seeText("#operations", "主题切换或回滚");
        browser.picture("migration-operation-zh");
        browser.go("/migration");
        enterSource(MigrationSource.ADMIN_SECRET);
        browser.picture("migration-source-zh");
        browser.click("#submit");
        browser.seeText("#migration-items", "shop-user");
        browser.picture("migration-assessment-zh");
        browser.go("/migration");
        browser.choose("#language", "English");
        browser.seeText("#migration-step", "Next step");
    }

    private void startMigration() throws IOException {
        enterSource(MigrationSource.ADMIN_SECRET);
        assessWithAclFile("tools.yml", "accessKey: file-user");
        browser.seeText("#migration-acl", "it has no 'accounts'");
        assessWithAclFile(
                "plain_acl.yml", "accounts: [{accessKey: file-user, secretKey: secret-of-file}]");
        browser.seeGone("#migration-from");
        browser.seeText("#migration-items", "shop-user");
        browser.seeText("#migration-notes", "Topics: 2");
        browser.seeText("#migration-notes", "messageDelayLevel=1s 1s 1s 20s");
        tick("#migration-adopt", "broker.delay.levels");
        browser.picture("migration-assessment");
        browser.click("#submit");
        browser.seeText("#migration-items", "Imported");
        browser.seeText("#migration-items", "file-user");
        browser.seeText("#migration-notes", "values of broker.delay.levels are saved");
        browser.click("#submit");
        browser.seeGone("#migration-items");
    }

    private void moveTopics(Producer producer) {
        browser.rowAction("#migration-topics", "orders", "switch-topic");
        submit("New messages of orders go to Waystation");
        sendUntilAt(producer, "waystation-a");
        browser.rowAction("#migration-topics", "orders", "roll-back-topic");
        submit("New messages of orders go to RocketMQ");
        sendUntilAt(producer, "broker-a");
        browser.click("#switch-topics");
        submit("invoices, orders");
        sendUntilAt(producer, "waystation-a");
        browser.picture("migration");
        browser.seeText("#migration-settled", "2 / 2");
    }

    private void finish() {
        browser.click("#finish-migration");
        browser.seeText("#preview", "waive unread:invoices");
        browser.picture("migration-blockers");
        tick("#migration-waive", "unread:invoices");
        submit("Waived unread:invoices");
        browser.seeText("#migration-notes", "cannot be known");
        browser.click("#submit");
        browser.seeText("#migration-step", "No migration is running");
    }

    private void tick(String group, String label) {
        browser.see(group)
                .findElement(By.xpath(".//label[normalize-space()='" + label + "']"))
                .click();
    }

    private void submit(String preview) {
        browser.seeText("#preview", preview);
        browser.click("#submit");
        browser.seeGone("#preview");
    }

    private boolean receive(Received message) {
        received.add(message.body());
        return true;
    }

    private void sendUntilAt(Producer producer, String broker) {
        browser.until(
                "a send to " + broker,
                () -> {
                    String body = "order " + sent.size();
                    sent.add(body);
                    return producer.send(Outgoing.of("orders", body))
                            .queue()
                            .broker()
                            .equals(broker);
                });
    }
}
