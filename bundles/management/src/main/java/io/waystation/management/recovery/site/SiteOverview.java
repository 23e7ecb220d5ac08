package io.waystation.management.recovery.site;

import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;

/**
 * The disaster-recovery settings that are in force at one site. It contains no secret. Immutable.
 *
 * @param site this site's name; empty if it has never been paired
 * @param otherSite the other site's name; empty unless the state is PAIRING or PAIRED
 * @param settings the value of each site setting by its {@code dr.*} key, including defaults
 * @param groups the broker groups of this site
 * @param change what is being changed at both sites; empty if nothing is
 * @param waitingFor what that change is waiting for, such as {@code site b}
 * @param cancellable whether that change can still be cancelled
 */
public record SiteOverview(
        State state,
        String site,
        String otherSite,
        Map<String, String> settings,
        List<Group> groups,
        Text change,
        Text waitingFor,
        boolean cancellable) {

    /** Names a site as what a change is waiting for. */
    static Text named(String site) {
        return Text.of("OTHER_SITE", "site {0}", site);
    }

    /** The part that a cluster or standalone node has in disaster recovery. */
    public enum State {
        UNPAIRED,
        /** A token has been created, and the mirror has not joined yet. */
        PAIRING,
        PAIRED,
        WITNESS
    }

    /** The settings of one broker group, with the site's defaults filled in. */
    public record Group(String group, boolean mirrored, String mode, String mirrorLoss) {}
}
