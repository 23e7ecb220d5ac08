package io.waystation.management.recovery.site;

import io.waystation.internal.settings.Owner;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.tls.TlsAdmin;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.BridgeOutline;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares the configuration in force at the two sites. Thread-safe; methods block. */
public record SiteComparison(LocalSite local) {
    private static final NodeCall<String, NodeValues> NODE_VALUES =
            new NodeCall<>(
                            "dr.installationSettings",
                            String.class,
                            NodeValues.class,
                            Duration.ofSeconds(4))
                    .readOnly();

    record NodeValues(Map<String, String> byKey) {}

    /** Lets the other nodes of this site ask for this node's values. */
    public static void serve(NodeCalls calls, LocalSettings settings, TlsAdmin tls) {
        calls.serve(
                NODE_VALUES,
                _ -> {
                    Map<String, String> inEffect = settings.inEffect();
                    Map<String, String> values = new TreeMap<>();
                    for (Setting each : SettingsCatalog.ownedBy(Owner.INSTALLATION)) {
                        values.put(
                                each.key(), inEffect.getOrDefault(each.key(), each.defaultText()));
                    }
                    // The file only seeds the link's settings, which SiteGaps compares, and holds
                    // only the minimum TLS mode.
                    SiteConfiguration.KEYS.forEach(values::remove);
                    values.put(SiteProfile.TLS_MODE, tls.status().mode());
                    return new NodeValues(values);
                });
    }

    List<SiteDifference> differences() {
        try {
            SiteProfile other = ask(SiteMessage.Kind.COMPARE);
            return profile().differences(other);
        } catch (ManagementException e) {
            return List.of(new SiteDifference(SiteDifference.Kind.SITE_NOT_COMPARED, Text.of(e)));
        }
    }

    SitePlan planConfirmation() {
        List<String> sites = profile().sitesWithReplacedCa(ask(SiteMessage.Kind.COMPARE));
        return new SitePlan(sites.stream().map(SitePlan.Kind.CONFIRM_CA::with).toList(), List.of());
    }

    /** Records at both sites that clients have the current CAs. */
    SitePlan confirmAuthorities() {
        SitePlan plan = planConfirmation();
        confirm(ask(SiteMessage.Kind.CONFIRM_CA).authorities());
        return plan;
    }

    /** Records that clients have these CAs of the other site. */
    void confirm(Authorities other) {
        if (!other.ids().isEmpty()) {
            SiteLedger _ =
                    local.update(site ->
                            site.configuration().isPaired()
                                    ? site.with(SiteLedger.Entry.KNOWN_AUTHORITIES, other)
                                    : site);
        }
    }

    private SiteProfile ask(SiteMessage.Kind kind) {
        SiteLedger ledger = local.ledger();
        if (!ledger.configuration().isPaired()) {
            throw Reason.INVALID.because("NOT_PAIRED", "This site is not paired");
        }
        return new SiteExchange(local)
                .sendToOtherSite(
                        ledger, new SiteMessage(kind, local.report(ledger), 0), SiteProfile.class);
    }

    SiteProfile profile() {
        Map<String, SortedSet<String>> settings = new TreeMap<>();
        for (String node : local.nodes()) {
            if (local.calls().isReachable(node)) {
                local.calls()
                        .call(node, NODE_VALUES, "")
                        .byKey
                        .forEach((key, value) ->
                                settings.computeIfAbsent(key, _ -> new TreeSet<>()).add(value));
            }
        }
        SiteLedger ledger = local.ledger();

        return new SiteProfile(
                ledger.site(),
                settings,
                local.sections(ledger).digests(local.shared().current()),
                Authorities.of(local.issuers()),
                ledger.knownAuthorities(),
                BridgeOutline.allIn(local.shared().current()));
    }
}
