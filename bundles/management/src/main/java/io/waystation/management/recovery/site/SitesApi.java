package io.waystation.management.recovery.site;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;

import java.util.List;

/** The HTTP routes for disaster recovery. An empty group means all groups. */
public record SitesApi(Sites sites) {

    @Endpoint(
            route = "POST /dr/reseed",
            action = "RESEED_MIRROR",
            summary = "Starts replacing a mirror with a snapshot of its primary")
    List<Sites.Link> reseed(@Default("") String site, @Default("") String group) {
        sites.reseed(site, group);
        return sites.status();
    }
}
