package io.waystation.webapp.api;

import io.waystation.management.ManagementException;
import io.waystation.management.site.Sites;

/** The disaster-recovery procedures of the HTTP API. */
public final class SitesApi {
    private SitesApi() {}

    /**
     * Serves {@code POST /dr/{procedure}}. Unknown fields are refused: a misspelt "group" would
     * mean all.
     */
    public static Object post(Sites sites, String procedure, JsonBody body) {
        body.allowOnly(procedure.equals("reseed") ? "site" : "to", "group");
        return switch (procedure) {
            case "switchover" -> sites.switchover(body.text("to"), body.text("group"));
            case "failover" -> sites.failover(body.text("to"), body.text("group"));
            case "reseed" -> {
                sites.reseed(body.text("site"), body.text("group"));
                yield sites.status();
            }
            default ->
                    throw new ManagementException(
                            ManagementException.Reason.NOT_FOUND, "the API has no such path");
        };
    }
}
