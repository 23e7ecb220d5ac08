package io.waystation.management.recovery.site;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.waystation.management.cluster.rules.SiteRules;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * What one site, or the witness, tells the others about itself. Immutable.
 *
 * @param cluster the cluster's id
 * @param changeable whether its cluster has formed, so that it can store changes
 * @param settings its site settings that are not at their default
 * @param nodes the link address that each reachable node reports, by node id
 * @param lagging the nodes that are unreachable or have not applied the reported state
 * @param groups its broker groups, except those that are being deleted
 * @param deletedGroups the broker groups that were or are being deleted there
 * @param issuers the certificates that verify its brokers, in PEM format; empty without TLS
 * @param problems what keeps its nodes or groups from following, one line each
 * @param consoles the URL of each reachable console, by node id
 * @param dataSettings the data settings of its nodes
 * @param supportedLevel the highest feature level of the reporting node; 0 if it is below 7
 */
record SiteReport(
        String pairingId,
        String site,
        String cluster,
        boolean changeable,
        boolean standalone,
        SiteChange change,
        Map<String, SiteLedger.Stamp> stamps,
        Map<String, String> settings,
        Map<String, String> nodes,
        List<String> lagging,
        List<String> groups,
        List<String> deletedGroups,
        String issuers,
        List<Text> problems,
        @Nullable Map<String, String> consoles,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable SiteRules dataSettings,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int supportedLevel) {}
