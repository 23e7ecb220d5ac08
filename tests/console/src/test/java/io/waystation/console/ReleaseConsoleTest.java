package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.RocketClient;
import io.waystation.system.wire.RawConnection;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.util.List;
import java.util.Map;

/** Releases a message that a consumer has taken and not acknowledged. */
@Tag("full")
@Tag("console")
final class ReleaseConsoleTest {
    private static final int POP = 200_050;

    @Test
    @CarriesOut(view = "Consumer group", value = "RELEASE_MESSAGES")
    void releasesABlockedQueue(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US");
                RocketClient client = ClientVersion.V5_5_0.connect(node.nameServer());
                RawConnection consumer = RawConnection.open(node.broker())) {
            ConsoleNode.setUp(browser, node.home());
            node.run("group", "create", "billing");
            client.producer("shop").send(Outgoing.of("orders", "order-1"));
            assertTrue(pops(consumer));
            assertFalse(pops(consumer));

            browser.go("/groups/details?name=billing");
            browser.seeText("#heads", "orders");
            browser.picture("held-queue");
            browser.rowAction("#heads", "orders", "release-head");
            browser.seeText("body", "delivered again at once");
            browser.picture("release-messages");
            browser.click("#submit");
            browser.seeGone("#submit");
            assertTrue(pops(consumer));
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static boolean pops(RawConnection consumer) {
        Map<String, String> fields =
                Map.of(
                        "consumerGroup",
                        "billing",
                        "topic",
                        "orders",
                        "queueId",
                        "-1",
                        "maxMsgNums",
                        "1",
                        "invisibleTime",
                        "3600000",
                        "pollTime",
                        "0",
                        "bornTime",
                        "0",
                        "initMode",
                        "0",
                        "order",
                        "true");
        return consumer.call(POP, fields, "").body().contains("order-1");
    }
}
