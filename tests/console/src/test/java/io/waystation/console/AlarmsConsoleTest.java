package io.waystation.console;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.util.List;

/** Follows an alarm's remedy, and acknowledges and silences the alarm. */
@Tag("full")
@Tag("console")
final class AlarmsConsoleTest {
    private static final String ALARM = "#alarm-BACKUP_OLD";

    @Test
    @CarriesOut(
            view = "Alarms",
            value = {"ACKNOWLEDGE_ALARM", "SILENCE_ALARM"})
    void acknowledgesAndSilencesAnAlarm(TestInfo test) {
        Browser.assumeInstalled();
        try (ConsoleNode node = ConsoleNode.start();
                Browser browser = Browser.open(node.url(), "en")) {
            ConsoleNode.setUp(browser, node.home());

            browser.go("/settings");
            browser.type("#BACKUP_HOURS", "1");
            browser.click("#save");
            browser.click("#alarm-indicator");
            browser.seeText(ALARM + ".status-warning", "Backup overdue");
            browser.click(ALARM + " .remedy");
            browser.seePath("/backups");

            browser.go("/");

            browser.click(ALARM + " #acknowledge-alarm");
            browser.type("#comment", "<b>ticket 7</b>");
            browser.click("#submit");
            browser.seeText(ALARM + ".status-neutral", "<b>ticket 7</b>");
            browser.picture("alarms-overview");
            browser.click(ALARM + " #silence-alarm");
            browser.type("#comment", "new bucket");
            browser.picture("alarms-silence");
            browser.click("#submit");
            browser.seeGone(ALARM);

            browser.click("#alarm-indicator");
            browser.seeText(ALARM, "Silenced");
            browser.choose("#language", "中文");
            browser.seeText(ALARM, "备份已逾期");
            browser.seeText("#silences", "new bucket");
            browser.picture("alarms-chinese");
            browser.click("#silences [data-action=end-silence]");
            browser.click(ALARM + " #unacknowledge-alarm");
            browser.see(ALARM + ".status-warning");
            AuditRecords.check(test, List.of(node.home()));
        }
    }
}
