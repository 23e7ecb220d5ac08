package io.waystation.management.recovery.site;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.DisasterRecovery.LinkState;

import java.util.ArrayList;
import java.util.List;

/**
 * What a failover would lose, over all its broker groups. Immutable.
 *
 * @param lossless whether it is proven to lose no acknowledged message
 * @param messages the messages that only the other site had at the last contact. Whatever it has
 *     acknowledged since is lost too
 * @param lagMs the age of the oldest of those messages at that time; -1 if it is unknown
 * @param lastContactMs the time of that contact in epoch milliseconds; 0 if the figures cover no
 *     group
 * @param unknownGroups the groups that the figures omit, because their copies cannot be compared
 */
public record FailoverLoss(
        boolean lossless,
        long messages,
        long lagMs,
        long lastContactMs,
        List<String> unknownGroups) {

    static FailoverLoss of(DisasterRecovery link, List<LinkState> groups, String site, long nowMs) {
        List<LinkState> atRisk =
                groups.stream().filter(group -> !isLossless(link, group, site)).toList();
        List<String> unknown = new ArrayList<>();
        long messages = 0;
        long lagMs = -1;
        long oldestMs = -1;
        for (LinkState group : atRisk) {
            long ageMs = link.reportAgeMs(group.group(), group.primary());
            if (group.mirror().equals(site) && group.lag().messages() >= 0 && ageMs >= 0) {
                messages += group.lag().messages();
                lagMs = Math.max(lagMs, group.lag().millis());
                oldestMs = Math.max(oldestMs, ageMs);
            } else {
                unknown.add(group.group().value());
            }
        }
        return new FailoverLoss(
                atRisk.isEmpty(),
                messages,
                lagMs,
                oldestMs < 0 ? 0 : nowMs - oldestMs,
                List.copyOf(unknown));
    }

    private static boolean isLossless(DisasterRecovery link, LinkState group, String site) {
        return group.mirror().equals(site)
                ? group.protection().isLossless()
                : link.previewFailover(group.group(), site).lostMessages() == 0;
    }
}
