package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.util.List;

/** Tests setting the recovery passphrase, and recovering from a lost key, in the browser. */
@Tag("full")
@Tag("console")
final class SecretsConsoleTest {
    private static final String PASSPHRASE = "the recovery passphrase";

    @Test
    @CarriesOut(
            view = "Secrets",
            value = {
                "SEE_SECRETS",
                "SET_RECOVERY_PASSPHRASE",
                "UNLOCK_SECRETS",
                "DISCARD_SECRETS",
                "DISMISS_DISCARDED_SECRETS"
            })
    void setsThePassphraseUnlocksAndDiscards(TestInfo test) {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en-US")) {
            ConsoleNode.setUp(browser, node.home());
            addClientUserAndRotateNodeKey(browser);
            browser.go("/secrets");
            browser.seeText("#secrets-recovery", "No recovery passphrase is set");
            browser.click("#set-passphrase");
            browser.type("#passphrase", PASSPHRASE);
            browser.type("#repeated", PASSPHRASE);
            browser.click("#submit");
            browser.seeText("#secrets-recovery", "was set at");
            browser.seeText("#secrets-nodes", "Present");

            loseKey(browser, node);
            browser.click("#unlock-secrets");
            browser.type("#passphrase", PASSPHRASE);
            browser.click("#submit");
            browser.seeText("#secrets-nodes", "Present");

            loseKey(browser, node);
            browser.click("#discard-secrets");
            browser.click("#submit");
            browser.seeText("#secrets-recovery", "No recovery passphrase is set");
            browser.seeTextGone("#secrets-nodes", "Missing");
            browser.seeText("#secrets-discarded", "discarded: client users.");

            browser.click("#dismiss-discarded");
            browser.click("#submit");
            browser.seeTextGone("#secrets-discarded", "client users");
            AuditRecords.check(test, List.of(node.home()));
        }
    }

    private static void addClientUserAndRotateNodeKey(Browser browser) {
        browser.go("/client-users");
        browser.click("#add-client-user");
        browser.type("#access-key", "shop");
        browser.click("#submit");
        assertTrue(browser.areaText("#keys").contains("shop"));
        browser.click("#submit");
        browser.seeGone("#keys");
        browser.click("#rotate-node-key");
        browser.click("#submit");
        browser.seeText("#key-rotations", "(node)");
    }

    private static void loseKey(Browser browser, ConsoleNode node) {
        node.restart(() -> assertTrue(node.home().resolve("etc/secrets.keys").toFile().delete()));
        ConsoleNode.signIn(browser);
        browser.go("/secrets");
        browser.seeText("#secrets-nodes", "Missing");
    }
}
