package io.waystation.console;

import java.util.Map;

/**
 * Visits the pages that an operator opens during an incident, in both languages, and saves their
 * pictures.
 */
final class IncidentPages {
    private IncidentPages() {}

    /** Signs in through a link to the alarms, and expects a sentence there. */
    static void visit(String url, String incident, String english, String chinese) {
        Map.of("en-US", english, "zh-CN", chinese)
                .forEach((language, sentence) -> {
                    try (Browser browser = Browser.open(url, language)) {
                        browser.go("/alarms");
                        browser.type("#name", ConsoleNode.ADMINISTRATOR);
                        browser.type("#password", ConsoleNode.PASSWORD);
                        browser.click("#submit");
                        browser.seePath("/alarms");
                        browser.seeText("#alarms", sentence);
                        browser.picture(incident + "-alarms-" + language);
                        browser.go("/");
                        browser.seeText("#alarms", sentence);
                        browser.picture(incident + "-overview-" + language);
                        browser.go("/topics");
                        browser.see("#topics");
                        browser.picture(incident + "-topics-" + language);
                    }
                });
    }
}
