package io.waystation.drlink;

import io.waystation.drlink.protocol.RemoteSettings;
import io.waystation.internal.site.SharedSettings;
import io.waystation.internal.site.SiteRole;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;
import java.util.Map;

/**
 * Merges the other site's users and settings into this site's. Only one node per site does this:
 * the master of the first broker group that is linked between the sites. Not thread-safe.
 */
final class SettingsFollower {
    private static final long ALARM_MS = 15_000;

    private final LinkHost host;
    private final Topology topology;
    private final Map<GroupName, GroupLink> links;
    private RemoteSettings fetched = RemoteSettings.NONE;

    SettingsFollower(LinkHost host, Topology topology, Map<GroupName, GroupLink> links) {
        this.host = host;
        this.topology = topology;
        this.links = links;
    }

    void step() {
        SharedSettings settings = host.settings().get().orElse(null);
        GroupLink first = topology.firstLinkedGroup().map(links::get).orElse(null);
        if (settings == null || first == null) {
            return;
        }
        LinkContext context = first.context();
        try {
            context.group()
                    .status()
                    .filter(SiteStatus::isMaster)
                    .ifPresent(own ->
                            settings.merge(fetch(context, own), own.role() == SiteRole.PRIMARY));
        } catch (WaystationException e) {
            // Raise no alarm for a retryable failure, because a separate alarm already reports an
            // unreachable site or controller.
            if (e.category() != Category.RETRY) {
                context.group()
                        .alarms()
                        .raise(
                                new ReplicaAlarm(
                                        "DR_SETTINGS",
                                        context.options().peerSite(),
                                        0,
                                        "Failed to replicate users and settings from the other"
                                                + " site: "
                                                + e.getMessage()),
                                ALARM_MS);
            }
        }
    }

    private List<SharedSettings.Section> fetch(LinkContext context, SiteStatus own) {
        fetched =
                context.peer()
                        .filter(peer ->
                                own.epoch().isLinked() && peer.status().epoch().equals(own.epoch()))
                        .map(peer -> peer.remote().settings(fetched))
                        .orElse(RemoteSettings.NONE);
        return fetched.sections();
    }
}
