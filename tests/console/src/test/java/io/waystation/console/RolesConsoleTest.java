package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Waystation;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.util.List;
import java.util.Map;

/** Limits a user to one team's names, and uses the console as that user. */
@Tag("full")
@Tag("security")
final class RolesConsoleTest {

    @Test
    @CarriesOut(
            view = "Roles",
            value = {"SEE_ROLES", "PUT_ROLE", "DELETE_ROLE"})
    void aTeamSeesOnlyItsOwnNames(TestInfo test) throws Exception {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US")) {
            ConsoleNode.setUp(browser, node.home());
            fill(node);
            addLimitedUser(browser, "orders*", "orders*");
            signInAsLimitedUser(browser);
            seeOnlyOrders(browser);
            browser.go("/messages?topic=orders");
            browser.clickCell("#messages", "(withheld)");
            browser.seeText("#detail", "do not permit");
            browser.picture("roles-withheld");

            signInAsAdministrator(browser);
            browser.go("/roles");
            browser.rowAction("#roles", "team", "edit-role");
            browser.click("#role-readsBodies label");
            browser.picture("roles-form");
            submit(browser);
            signInAsLimitedUser(browser);
            browser.go("/messages?topic=orders");
            browser.seeText("#messages", "secret of orders");

            signInAsAdministrator(browser);
            browser.go("/audit");
            browser.seeText("#audit", "READ_BODIES");
            deleteRole(browser);
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static void fill(ConsoleNode node) {
        try (Waystation client = Waystation.connect(ClientOptions.of(node.nameServer()))) {
            for (String team : List.of("orders", "wages")) {
                client.admin().putTopic(new TopicConfig(team, 1, 1, 6, false));
                client.admin().putGroup(new SubscriptionGroupConfig(team, 16));
                client.producer(ProducerOptions.group(team))
                        .send(Message.of(team, "secret of " + team));
                node.run("jms", "put", team);
            }
        }
    }

    /** Creates the operator role {@code team}, without the right to read bodies, and its user. */
    static void addLimitedUser(Browser browser, String topics, String groups) {
        browser.go("/roles");
        browser.click("#create-role");
        browser.type("#role-name", "team");
        browser.choose("#role-level", "Operator");
        browser.typeArea("#role-topics", topics);
        browser.typeArea("#role-groups", groups);
        submit(browser);
        browser.go("/users");
        browser.click("#add-user");
        browser.type("#user-name", "tom");
        browser.click("#limited-roles input");
        browser.click("vaadin-multi-select-combo-box-item");
        browser.seeText("#user-role", "Only limited roles");
        browser.type("#user-password", ConsoleNode.PASSWORD);
        browser.picture("roles-user");
        submit(browser);
    }

    static void signInAsLimitedUser(Browser browser) {
        signOut(browser);
        browser.type("#name", "tom");
        browser.type("#password", ConsoleNode.PASSWORD);
        browser.click("#submit");
        browser.seePath("/topics");
    }

    private static void seeOnlyOrders(Browser browser) {
        Map.of("/topics", "#topics", "/groups", "#groups", "/jms", "#destinations")
                .forEach((path, grid) -> {
                    browser.go(path);
                    browser.seeText(grid, "orders");
                    assertFalse(browser.text(grid).contains("wages"), path);
                });
        for (String page : List.of("/topics/details", "/groups/details", "/jms/queue")) {
            browser.go(page + "?name=orders");
            browser.see(".view[data-refreshes]:not([data-refreshes='0'])");
            browser.go(page + "?name=wages");
            browser.seeText("#problem", "for the name wages");
        }
        browser.go("/topics");
        browser.click("#search");
        browser.type("#search-query", "e");
        browser.seeText("#search-results", "orders");
        for (String hidden : List.of("wages", "Node", "etting")) {
            assertFalse(browser.sees("#search-results", hidden), hidden);
        }
        browser.go("/alarms");
        browser.see(".view[data-refreshes]:not([data-refreshes='0'])");
        browser.go("/nodes");
        browser.seeNotification("whole cluster");
        browser.seePath("/topics");
    }

    private static void deleteRole(Browser browser) {
        browser.go("/users");
        browser.rowAction("#users", "tom", "remove-user");
        browser.click("#confirm");
        browser.seeTextGone("#users", "tom");
        browser.go("/roles");
        browser.rowAction("#roles", "team", "delete-role");
        browser.click("#confirm");
        browser.seeTextGone("#roles", "orders*");
    }

    static void signInAsAdministrator(Browser browser) {
        signOut(browser);
        ConsoleNode.signIn(browser);
    }

    private static void signOut(Browser browser) {
        browser.click("#sign-out");
        browser.seePath("/login");
    }

    private static void submit(Browser browser) {
        browser.click("#submit");
        browser.seeGone("#submit");
    }
}
