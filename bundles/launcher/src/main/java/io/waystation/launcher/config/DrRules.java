package io.waystation.launcher.config;

import io.waystation.internal.site.SiteConfiguration;

import java.util.List;

/** Validates that the disaster-recovery settings are consistent with each other. */
final class DrRules {
    private DrRules() {}

    static void check(Settings settings, List<String> problems) {
        SiteConfiguration site = SiteConfiguration.of(settings.values());
        site.problems()
                .forEach(each -> problems.add(settings.source(each.key()) + ": " + each.message()));
        if ((site.isPaired() || site.isWitness())
                && (settings.text("dr.tls.keystore").isEmpty()
                        || settings.text("dr.tls.passwordFile").isEmpty())) {
            problems.add(
                    settings.source(
                                    site.isWitness()
                                            ? SiteConfiguration.SITE
                                            : SiteConfiguration.NODES)
                            + ": the DR link requires dr.tls.keystore and dr.tls.passwordFile");
        }
    }
}
