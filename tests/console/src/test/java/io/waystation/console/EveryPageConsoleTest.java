package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Opens every page of a healthy node as each built-in role, also those of missing objects. */
@Tag("full")
@Tag("console")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.MethodName.class)
final class EveryPageConsoleTest {
    /** Only the menu may name a missing role: a page that a role can open must work for it. */
    private static final Pattern FAULT =
            Pattern.compile(
                    "(Internal error|Could not navigate|does not respond|is not available"
                            + "|The operation failed|The page is outdated|Permission denied"
                            + "|(?<!That page )requires the role).*");

    private static final String OPEN =
            """
            document.querySelectorAll('vaadin-notification-card, .page-notice').forEach(card => card.replaceChildren());
            window.notifications.length = 0;
            window.previousPage = location.href;
            const link = document.body.appendChild(document.createElement('a'));
            link.href = '/' + arguments[0];
            link.click();
            link.remove();
            """;

    private static final String HAS_OPENED =
            """
            return location.href != window.previousPage || window.notifications.length > 0;
            """;

    private static final String SHOWN =
            """
            return (document.querySelector('.view') ?? document.body).innerText
                + window.notifications.join('\\n')
                + (document.querySelector('.v-system-error') ? 'Internal error' : '')
                + (document.querySelector('.view[data-failed]') ? 'The page is outdated' : '');
            """;

    /** The pages of deleted objects, with the text that says so. */
    private static final Map<String, String> DELETED =
            Map.of(
                    "topics/details?name=old", "There is no topic old",
                    "groups/details?name=old", "There is no group old",
                    "jms/queue?name=old", "old",
                    "jms/topic?name=old", "old");

    @AutoClose private ConsoleNode node;
    @AutoClose private Browser browser;
    private Api api;
    private List<String> menu;

    @BeforeAll
    void start() throws Exception {
        Browser.assumeInstalled();
        node = ConsoleNode.start("node.id=n1");
        browser = Browser.open(node.url(), "en-US");
        ConsoleNode.setUp(browser, node.home());
        api = new Api(node.url());
        api.signIn(ConsoleNode.ADMINISTRATOR, ConsoleNode.PASSWORD);
        for (String role : List.of("operator", "viewer")) {
            String user = "{'name':'%s','role':'%s','password':'%s'}";
            call("POST", "/users", user.formatted(role, role, ConsoleNode.PASSWORD));
        }
        call("PUT", "/optional-plugins/migration-jms", "{}");
        call("PUT", "/optional-plugins/migration-rocketmq", "{}");
        for (String name : List.of("orders", "old")) {
            call("POST", "/topics", "{'name':'" + name + "','queues':1}");
            call("POST", "/groups", "{'name':'" + name + "'}");
            call("PUT", "/jms/queues/" + name, "{}");
            call("PUT", "/jms/topics/" + name, "{}");
        }
        for (String kind : List.of("/topics", "/groups", "/jms/queues", "/jms/topics")) {
            call("DELETE", kind + "/old", "");
        }
        browser.go("/account");
        menu = new PageTour(browser).menu();
    }

    private void call(String method, String route, String body) throws Exception {
        assertEquals(2, api.call(method, route, body.replace('\'', '"')) / 100, route);
    }

    @ParameterizedTest
    @ValueSource(strings = {"viewer", "operator", ConsoleNode.ADMINISTRATOR})
    void noRoleMeetsAnInternalErrorOrAFalseOutage(String user) {
        signIn(user);
        // A sign-in ends on the first page of the menu, whose link would then change nothing.
        browser.go("/account");
        browser.see("#sign-out");
        List<String> faults = new ArrayList<>();
        for (String page : Stream.concat(menu.stream(), unlistedPages().stream()).toList()) {
            FAULT.matcher(open(page))
                    .results()
                    .forEach(each -> faults.add("/" + page + ": " + each.group()));
        }
        assertEquals(List.of(), faults);
    }

    private List<String> unlistedPages() {
        List<String> pages = new ArrayList<>(DELETED.keySet());
        pages.addAll(List.of("account", "welcome", "guide", "add-node"));
        Map.of(
                        "topics/details?name=", "orders",
                        "groups/details?name=", "orders",
                        "jms/queue?name=", "orders",
                        "jms/topic?name=", "orders",
                        "messages?topic=", "orders",
                        "nodes/details?name=", "n1",
                        "configuration?node=", "n1",
                        "log?node=", "n1",
                        "broker-groups/details?name=", node.brokerGroup(),
                        "configuration/groups?group=", node.brokerGroup())
                .forEach((page, name) -> pages.addAll(List.of(page + name, page + "unknown")));
        return pages;
    }

    @Test
    void aViewerIsToldTheMissingRoleAndLedToWhatWasDeleted() {
        signIn("viewer");
        browser.go("/users");
        browser.seeText(".page-notice", "requires the role Administrator");
        browser.picture("missing-role-en");
        browser.navigate("/topics");
        browser.seeGone(".page-notice");
        DELETED.forEach((page, text) -> {
            browser.go("/" + page);
            browser.seeText("#problem", text);
            browser.click("#show-deleted");
            browser.seeText("#deleted", "old");
        });
        browser.go("/topics/details?name=unknown");
        browser.seeText("#problem", "There is no topic unknown");
        assertFalse(browser.sees(".view", "Recently deleted"));
        browser.go("/topics/details?name=old");
        browser.see("#show-deleted");
        browser.picture("deleted-topic-en");

        browser.choose("#language", "中文");
        browser.seeText("#show-deleted", "最近删除");
        browser.picture("deleted-topic-zh");
        browser.go("/log");
        browser.seeText(".page-notice", "操作员");
        browser.picture("missing-role-zh");
        browser.choose("#language", "English");
        browser.seeText("h2", "Overview");
    }

    /** Opens a page without reloading the application, and returns its text. */
    private String open(String page) {
        browser.script(OPEN, page);
        browser.until(page, () -> Boolean.TRUE.equals(browser.script(HAS_OPENED)));
        return String.valueOf(browser.script(SHOWN));
    }

    private void signIn(String user) {
        browser.go("/account");
        browser.click("#sign-out");
        browser.seePath("/login");
        browser.type("#name", user);
        browser.type("#password", ConsoleNode.PASSWORD);
        browser.click("#submit");
        browser.see("#sign-out");
    }
}
