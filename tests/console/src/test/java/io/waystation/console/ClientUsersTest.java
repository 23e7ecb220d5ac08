package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Identity;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.RocketClient;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Manages a client user in the browser and checks the effect on clients with and without its keys.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
@Tag("console")
final class ClientUsersTest {
    private static final int NO_PERMISSION = 16;

    @AutoClose private Browser browser;
    @AutoClose private ConsoleNode node;

    @BeforeAll
    void start() {
        Browser.assumeInstalled();
        node = ConsoleNode.start();
        browser = Browser.open(node.url(), "en-US");
        browser.go("/");
        ConsoleNode.fillSetup(browser, node.setupCode());
        browser.click("#submit");
        browser.seePath("/guide");
    }

    @AfterEach
    void checkAuditRecords(TestInfo test) {
        AuditRecords.check(test, List.of(node.home()));
    }

    @Test
    @CarriesOut(
            view = "Client users",
            value = {
                "SEE_CLIENT_USERS",
                "ADD_CLIENT_USER",
                "ADD_CLIENT_USERS",
                "ROTATE_CLIENT_KEY",
                "RETIRE_CLIENT_KEY",
                "CHANGE_CLIENT_USER",
                "REMOVE_CLIENT_USER",
                "SWITCH_ACCESS_CONTROL"
            })
    void accessControlAdmitsTheCreatedUserAndRefusesOthers() throws IOException {
        Path keys = Files.writeString(node.home().resolve("shop.keys"), createUser());
        try (RocketClient anonymous = ClientVersion.V4_9_8.connect(node.nameServer());
                RocketClient shop =
                        ClientVersion.V5_5_0.connect(
                                node.nameServer(), Identity.withCredentials(keys))) {
            Producer without = anonymous.producer(ProducerOptions.of("old").retries(0));
            Producer with = shop.producer(ProducerOptions.of("new").retries(0));
            assertTrue(without.send(Outgoing.of("orders", "while it is off")).ok());
            assertTrue(with.send(Outgoing.of("orders", "while it is off")).ok());
            browser.seeAfter("#refresh", "#clients", "the request has no access key");
            browser.seeAfter("#refresh", "#clients", "shop");

            browser.click("#switch-access-control");
            browser.seeText("#preview", "the request has no access key");
            browser.picture("access-control");
            browser.click("#submit");
            browser.seeText("#access-control", "Access control is on");
            browser.picture("client-users");
            assertTrue(with.send(Outgoing.of("orders", "with keys")).ok());
            assertRefused(without);

            Path newKeys = Files.writeString(node.home().resolve("new.keys"), rotate());
            try (RocketClient updated =
                    ClientVersion.V5_5_0.connect(
                            node.nameServer(), Identity.withCredentials(newKeys))) {
                Producer withNew = updated.producer(ProducerOptions.of("newer").retries(0));
                assertTrue(withNew.send(Outgoing.of("orders", "with the new key")).ok());
                assertTrue(with.send(Outgoing.of("orders", "with the previous key")).ok());
                retire();
                assertRefused(with);
                assertTrue(withNew.send(Outgoing.of("orders", "after the rotation")).ok());

                browser.rowAction("#client-users", "shop", "change-client-user");
                browser.choose("#topic-permission-0", "receive");
                browser.click("#submit");
                browser.seeText("#client-users", "orders: receive");
                assertRefused(withNew);
            }
        }
        switchOffAndRemove();
        addManyAndFindOne();
    }

    private String rotate() {
        browser.rowAction("#client-users", "shop", "rotate-client-key");
        browser.type("#valid-hours", "99999");
        browser.click("#submit");
        browser.seeText("#valid-hours", "Enter a whole number from 0 to");
        browser.type("#valid-hours", "24");
        browser.picture("rotate-client-key");
        return submitForKeys();
    }

    private String submitForKeys() {
        browser.click("#submit");
        String keys = browser.areaText("#keys");
        browser.click("#submit");
        browser.seeGone("#keys");
        browser.seeText("#client-users", "ORDERS.*: send and receive");
        browser.seeText("#client-users", "PRICES.>: send and receive");
        return keys;
    }

    private void retire() {
        browser.seeAfter("#refresh", "#key-rotations", "127.0.0.1");
        browser.picture("key-rotations");
        browser.rowAction("#key-rotations", "shop", "retire-client-key");
        browser.seeText("#preview", "Used from 127.0.0.1");
        browser.click("#submit");
        browser.seeGone("#preview");
    }

    private void addManyAndFindOne() {
        browser.click("#add-client-users");
        browser.typeArea("#access-keys", "till-1\ntill 2");
        browser.click("#submit");
        browser.seeText("#access-keys", "Line 2");
        browser.typeArea(
                "#access-keys",
                IntStream.rangeClosed(1, 60)
                        .mapToObj(i -> "t" + i)
                        .collect(Collectors.joining("\n")));
        browser.type("#topic-0", "receipts");
        List<String> keys = submitForKeys().lines().toList();
        assertEquals(61, keys.size());
        assertTrue(keys.getLast().matches("t60,[a-z0-9-]{8,}"));
        browser.seeText("#client-users", "receipts: send and receive");
        assertFalse(browser.sees("#client-users", "t60"), "only the visible rows are rendered");
        browser.picture("many-client-users");
        browser.type("#filter", "t60");
        browser.seeText("#client-users", "t60");
    }

    /** Creates the client user and returns its keys, which the console shows only once. */
    private String createUser() {
        browser.go("/client-users");
        browser.seeText("#access-control", "Access control is off");
        browser.click("#add-client-user");
        browser.type("#access-key", "shop");
        browser.type("#topic-0", "orders");
        browser.see("#topic-1");
        browser.type("#group-0", "*");
        browser.type("#queue-0", "ORDERS.*");
        browser.type("#jms-topic-0", "PRICES.>");
        browser.picture("add-client-user");
        String keys = submitForKeys();
        browser.seeText("#client-users", "orders: send and receive");
        return keys;
    }

    private static void assertRefused(Producer producer) {
        ClientFailure failure =
                assertThrows(
                        ClientFailure.class, () -> producer.send(Outgoing.of("orders", "refused")));
        assertEquals(NO_PERMISSION, failure.code(), failure::toString);
    }

    private void switchOffAndRemove() {
        browser.rowAction("#client-users", "shop", "remove-client-user");
        browser.click("#confirm");
        browser.seeNotification(
                "The last client user cannot be removed while access control is on");
        browser.click("#cancel");
        browser.click("#switch-access-control");
        browser.seeText("#preview", "Anyone who can reach");
        browser.click("#submit");
        browser.seeText("#access-control", "Access control is off");
        browser.rowAction("#client-users", "shop", "remove-client-user");
        browser.click("#confirm");
        browser.seeTextGone("#client-users", "shop");
    }
}
