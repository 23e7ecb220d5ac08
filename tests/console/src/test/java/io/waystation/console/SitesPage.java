package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

/** A page object through which tests operate the console's Sites view. */
record SitesPage(Browser browser) {
    /** Starts a pairing at the primary site, and returns its token. */
    String pair(String site, String mirror, String mode) {
        press("#pair-sites");
        browser.type("#pair-site", site);
        browser.type("#pair-mirror", mirror);
        browser.choose("#link-mode", mode);
        browser.picture("sites-pair");
        browser.click("#submit");
        return takeToken();
    }

    /** Reads the token from its dialog, and closes that. */
    String takeToken() {
        String token = browser.areaText("#pair-token");
        browser.click("#submit");
        browser.seeGone("#pair-token");
        return token;
    }

    void enterToken(String token) {
        press("#join-sites");
        browser.typeArea("#pair-token", token);
    }

    void press(String button) {
        browser.go("/sites");
        browser.click(button);
    }

    void submit(String preview, String result) {
        browser.seeText("#preview", preview);
        browser.click("#submit");
        expect(result);
    }

    void confirm(String result) {
        browser.click("#confirm");
        expect(result);
    }

    void awaitNoChange() {
        browser.seeTextGone("#link-values", "Changing");
    }

    void awaitLossless() {
        browser.seeText("#links", "Mirroring");
        browser.seeText("#links", "Synchronous");
        browser.seeText("#links", "Nothing");
    }

    /** Waits until all groups are mirrored in a direction, and a failover would lose nothing. */
    void awaitLossless(String direction, int groups) {
        for (String text : List.of(direction, "Mirroring", "Synchronous", "Nothing")) {
            awaitInAllGroups(text, groups);
        }
    }

    void awaitInAllGroups(String cell, int groups) {
        browser.until(
                cell + " in " + groups + " groups",
                () -> browser.text("#links").lines().filter(cell::equals).count() == groups);
    }

    private void expect(String result) {
        browser.until("a result", () -> !browser.notifications().isEmpty());
        assertTrue(ShownText.contains(browser.notifications(), result), browser.notifications());
    }
}
