package io.waystation.launcher.cli.node;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.spi.WaystationException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.HashMap;
import java.util.Map;

/** The options for the link between the two sites of a local cluster. */
final class LinkModeOptions {

    @Option(
            names = "--dr-mode",
            paramLabel = "MODE",
            description =
                    "With two sites: async, or sync to acknowledge a send only once the mirror has"
                            + " committed it. The default is sync with a witness.")
    private @Nullable String mode;

    @Option(
            names = "--dr-mirror-loss",
            paramLabel = "ACTION",
            description =
                    "What a sync link does when the mirror is lost: continue (default)"
                            + " asynchronously, or refuse writes.")
    private @Nullable String mirrorLoss;

    @Option(
            names = "--dr-lease",
            paramLabel = "MS",
            description = "The primary site's lease if there is a witness; see dr.leaseMs.")
    private @Nullable String lease;

    boolean isGiven() {
        return mode != null || mirrorLoss != null || lease != null;
    }

    /**
     * Returns the given node settings together with those that these options select.
     *
     * @throws IllegalArgumentException if a value is invalid, or is already among the settings
     */
    Map<String, String> addTo(Map<String, String> overrides, boolean hasWitness) {
        Map<String, String> all = new HashMap<>(overrides);
        add(all, "--dr-mode", SiteConfiguration.MODE, mode);
        add(all, "--dr-mirror-loss", SiteConfiguration.MIRROR_LOSS, mirrorLoss);
        add(all, "--dr-lease", SiteConfiguration.LEASE_MS, lease);
        if (hasWitness && !all.containsKey(SiteConfiguration.FAILOVER_LOSS)) {
            all.putIfAbsent(SiteConfiguration.MODE, "sync");
        }
        return all;
    }

    private static void add(
            Map<String, String> settings, String option, String key, @Nullable String value) {
        if (value == null) {
            return;
        }
        if (settings.containsKey(key)) {
            throw new IllegalArgumentException(
                    "Specify either %s or -D %s, not both".formatted(option, key));
        }
        try {
            settings.put(key, SiteConfiguration.NONE.with(key, value).text(key));
        } catch (WaystationException e) {
            throw new IllegalArgumentException(option + ": " + e.getMessage(), e);
        }
    }
}
