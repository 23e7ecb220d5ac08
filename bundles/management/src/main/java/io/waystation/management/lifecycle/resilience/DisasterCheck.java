package io.waystation.management.lifecycle.resilience;

import io.waystation.management.ManagementException;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.core.state.Setting;
import io.waystation.management.lifecycle.resilience.Finding.Kind;
import io.waystation.management.lifecycle.resilience.ResilienceReport.BackupState;
import io.waystation.management.lifecycle.resilience.ResilienceReport.SiteLoss;
import io.waystation.management.recovery.backup.cluster.ClusterBackups;
import io.waystation.management.recovery.site.SiteChanges;
import io.waystation.management.recovery.site.SiteDifference;
import io.waystation.management.recovery.site.SiteOverview;
import io.waystation.management.recovery.site.Sites;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Adds the loss of a site and the state of the backups to the resilience check. What it cannot read
 * is reported as unknown. Thread-safe; calls block.
 */
public record DisasterCheck(
        Sites sites, SiteChanges changes, ClusterBackups backups, KeyValueCache shared) {

    /** Returns the report with the verdicts and findings of sites and backups. None is an error. */
    ResilienceReport extend(ResilienceReport report) {
        List<Finding> findings = new ArrayList<>(report.findings());
        SiteLoss loss = SiteLoss.UNKNOWN;
        boolean isAutomatic = false;
        boolean areAlike = false;
        try {
            SiteOverview overview = changes.overview();
            if (overview.state() == SiteOverview.State.WITNESS) {
                return ofWitness(report);
            }
            SiteCheck check = readSites(overview);
            loss = check.loss();
            isAutomatic = check.failsOverAutomatically();
            findings.addAll(check.findings());
            List<SiteDifference> differences = changes.differences();
            differences.forEach(each -> findings.add(finding(each)));
            areAlike = differences.isEmpty();
        } catch (ManagementException e) {
            findings.add(Kind.SITES_UNKNOWN.of("", List.of(Text.of(e))));
        }
        BackupState backup = BackupState.UNKNOWN;
        try {
            BackupCheck check =
                    new BackupCheck(
                            backups.status(),
                            Setting.BACKUP_HOURS.numberIn(shared.current()),
                            System.currentTimeMillis());
            // Without a controller, a group that has no backup may be missing from the list.
            boolean knowsGroups =
                    findings.stream().noneMatch(each -> each.kind() == Kind.NO_CONTROLLER);
            backup = knowsGroups ? check.state() : BackupState.UNKNOWN;
            findings.addAll(check.findings());
        } catch (ManagementException e) {
            findings.add(Kind.BACKUPS_UNKNOWN.of("", List.of(Text.of(e))));
        }
        SecretView secrets = shared.view();
        if (!secrets.keyId().isEmpty()
                && !secrets.stored().values().containsKey(SecretEntries.RECOVERY)) {
            findings.add(Kind.NO_RECOVERY_PASSPHRASE.of("", List.of()));
        }
        findings.sort(Comparator.comparing(Finding::severity));
        return new ResilienceReport(
                report.passed(),
                report.survivesNodeLoss(),
                report.survivesZoneLoss(),
                report.nodes(),
                report.zones(),
                findings,
                loss == SiteLoss.NONE && isAutomatic && areAlike,
                loss,
                isAutomatic,
                backup);
    }

    private static Finding finding(SiteDifference difference) {
        return Kind.valueOf(difference.kind().name()).of("", List.of(difference.subject()));
    }

    /** A witness must be a single node, and knows neither the sites' links nor their backups. */
    private static ResilienceReport ofWitness(ResilienceReport report) {
        List<Finding> findings = new ArrayList<>(report.findings());
        findings.removeIf(finding -> finding.kind() == Kind.STANDALONE);
        findings.add(Kind.SITE_WITNESS.of("", List.of()));
        return new ResilienceReport(
                report.passed(),
                report.survivesNodeLoss(),
                report.survivesZoneLoss(),
                report.nodes(),
                report.zones(),
                findings);
    }

    private SiteCheck readSites(SiteOverview overview) {
        return overview.state() == SiteOverview.State.PAIRED
                ? new SiteCheck(overview, sites.status(), sites.nodes(), changes.gaps())
                : new SiteCheck(overview, List.of(), List.of(), List.of());
    }
}
