package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.RocketClient;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import java.util.Collections;
import java.util.List;

/**
 * Tests input errors, grid sorting and message resending in the console of a standalone node, with
 * Chinese as the language.
 */
@Tag("full")
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FormsAndGridsTest {
    static final String COMPRESSION = "rocketmq.message.compressType";

    @AutoClose private ConsoleNode node;
    @AutoClose private Browser browser;

    @BeforeAll
    void start() {
        Browser.assumeInstalled();
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), "zh-CN");
        ConsoleNode.setUp(browser, node.home());
    }

    @Test
    void aDialogShowsServerErrorsAtTheirFieldUntilTheyAreCorrected() {
        browser.go("/users");
        browser.click("#add-user");
        browser.type("#user-password", ConsoleNode.PASSWORD);
        assertRejected("#user-name", "admin", "#submit", "名称 admin 已存在");
        assertRejected("#user-name", "a b", "#submit", "用户名须为");
        browser.picture("field-error");
        browser.type("#user-name", "second");
        browser.click("#submit");
        browser.seeText("#users", "second");

        browser.navigate("/backups");
        browser.click("#create-backup");
        assertRejected("#backup-folder", "relative", "#submit", "目录须为绝对路径：relative");
        browser.seeNotification("绝对路径：relative");
    }

    @Test
    void pagesShowServerErrorsAtTheirField() {
        browser.go("/settings");
        browser.type("#WEB_HOOK", "no URL");
        assertRejected("#DISK_PERCENT", "101", "#save", "从 1 到 100 的整数");
        browser.seeText("#WEB_HOOK", "请输入形如");
        browser.picture("settings-errors");
        browser.type("#WEB_HOOK", "");
        browser.type("#DISK_PERCENT", "99");
        browser.click("#save");
        browser.seeNotification("已保存");

        browser.navigate("/guide");
        assertRejected("#node-name", "my node 1", "#next", "节点名称须为");
        browser.type("#node-name", "n1");
        assertRejected("#node-zone", "机房 1", "#next", "可用区名称须为");
        browser.type("#node-zone", "room-1");
        browser.click("#next");
        assertRejected("#node-address", "127.0.0.1:9876", "#next", "不带端口");
        browser.typeArea("#join-token", "incomplete");
        browser.click("#next");
        browser.seeText("#join-token", "加入令牌无效");
    }

    private void assertRejected(String field, String input, String button, String error) {
        browser.type(field, input);
        browser.click(button);
        browser.seeText(field + "[invalid]", error);
    }

    @Test
    void sortsTheAuditLog() throws Exception {
        assertEquals(401, new Api(node.url()).signIn("zz-last", "wrong password"));
        browser.go("/audit");
        browser.sort("#audit", "时间");
        browser.until("the oldest record", () -> browser.firstRow("#audit").contains("#1 "));
        browser.sort("#audit", "用户");
        browser.sort("#audit", "用户");
        browser.until("the last user", () -> browser.firstRow("#audit").contains("zz-last"));
    }

    @Test
    void resendsDeadLettersWithEveryCompression() {
        String body = "compressible ".repeat(1_000);
        try (RocketClient client = ClientVersion.V5_5_0.connect(node.nameServer())) {
            for (String algorithm : List.of("LZ4", "ZSTD", "ZLIB")) {
                System.setProperty(COMPRESSION, algorithm);
                client.producer(algorithm).send(Outgoing.of("packed", body).tagged(algorithm));
            }
            client.pushConsumer(
                    PushOptions.of("failing", "packed").retriedAtMost(0), message -> false);
            browser.go("/groups/details?name=failing");
            browser.seeText("#dead-letter-count", "3 / 3");
        } finally {
            System.clearProperty(COMPRESSION);
        }
        browser.click("#dead-letters");
        browser.seeText("#messages", "LZ4");
        browser.sort("#messages", "Tag");
        browser.until("LZ4 first", () -> browser.firstRow("#messages").contains("LZ4"));
        browser.seeText(".pager", "仅对本页排序");
        browser.clickCell("#messages", "LZ4");
        browser.seeText("#detail", "compressible");
        browser.rowAction("#messages", "LZ4", "resend-to-all");
        browser.click("#submit");
        browser.seeGone("#send-topic");
        browser.click("#resend-all");
        browser.click("#confirm");
        browser.seeText("#resend-progress", "已完成，共重发 3 条消息。");

        assertEquals(Collections.nCopies(3 + 1 + 3, body), node.bodies("packed"));
    }
}
