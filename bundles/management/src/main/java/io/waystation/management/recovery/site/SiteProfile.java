package io.waystation.management.recovery.site;

import io.waystation.management.core.state.BridgeOutline;
import io.waystation.management.recovery.site.SiteDifference.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration in force at one site that the other site needs too. Immutable.
 *
 * @param settings the values that the running nodes have for each setting of the installation
 * @param sections the hash of each mirrored section
 * @param authorities this site's CAs
 * @param knownOfOther the other site's CAs, as clients were given them
 * @param bridges the JMS bridges
 */
record SiteProfile(
        String site,
        Map<String, SortedSet<String>> settings,
        Map<String, String> sections,
        Authorities authorities,
        Authorities knownOfOther,
        List<BridgeOutline> bridges) {
    static final String TLS_MODE = "tls.mode";

    /** Compares what both sites report. A standalone site has fewer sections. */
    List<SiteDifference> differences(SiteProfile other) {
        List<SiteDifference> found = new ArrayList<>();
        for (String key : differingKeys(settings, other.settings)) {
            String values = describe(key) + "; " + other.describe(key);
            found.add(
                    key.equals(TLS_MODE)
                            ? new SiteDifference(Kind.SITE_TLS_DIFFERS, values)
                            : new SiteDifference(
                                    Kind.SITE_SETTING_DIFFERS, key + " (" + values + ")"));
        }
        sitesWithReplacedCa(other)
                .forEach(name -> found.add(new SiteDifference(Kind.SITE_CA_REPLACED, name)));
        List<String> unmerged = differingKeys(sections, other.sections);
        if (!unmerged.isEmpty()) {
            found.add(new SiteDifference(Kind.SITE_NOT_MERGED, String.join(", ", unmerged)));
        }
        String unlike =
                Stream.concat(bridgesLackingAt(other), other.bridgesLackingAt(this))
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", "));
        if (!unlike.isEmpty()) {
            found.add(new SiteDifference(Kind.SITE_BRIDGES_DIFFER, unlike));
        }
        return found;
    }

    private Stream<String> bridgesLackingAt(SiteProfile other) {
        return bridges.stream()
                .filter(each -> !other.bridges.contains(each))
                .map(BridgeOutline::name);
    }

    List<String> sitesWithReplacedCa(SiteProfile other) {
        List<String> sites = new ArrayList<>();
        if (authorities.replace(other.knownOfOther)) {
            sites.add(site);
        }
        if (other.authorities.replace(knownOfOther)) {
            sites.add(other.site);
        }
        return sites;
    }

    private String describe(String key) {
        return site + ": " + String.join(", ", settings.get(key));
    }

    private static <T> List<String> differingKeys(Map<String, T> own, Map<String, T> other) {
        return own.keySet().stream()
                .filter(key -> other.containsKey(key) && !other.get(key).equals(own.get(key)))
                .sorted()
                .toList();
    }
}
