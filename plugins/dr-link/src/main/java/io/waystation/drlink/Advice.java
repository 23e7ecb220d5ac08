package io.waystation.drlink;

import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

/** Formats the CLI commands that status details, alarms and errors recommend. */
final class Advice {
    private Advice() {}

    static String failover(String site, GroupName group) {
        return "'waystation dr failover --to %s --group %s'".formatted(site, group);
    }

    static String reseed(String site, GroupName group) {
        return "'waystation dr reseed --site %s --group %s'".formatted(site, group);
    }

    static Text ifLost(String lostSite, String site, GroupName group) {
        return Text.of(
                "SITE_IF_LOST", "If site {0} is lost, run {1}", lostSite, failover(site, group));
    }
}
