package io.waystation.webapp.ui.lifecycle.resilience;

import com.vaadin.flow.component.details.Details;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.html.UnorderedList;
import com.vaadin.flow.component.orderedlayout.FlexComponent.Alignment;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;

import io.waystation.management.lifecycle.resilience.Finding;
import io.waystation.management.lifecycle.resilience.ResilienceReport;
import io.waystation.management.lifecycle.resilience.ResilienceReport.BackupState;
import io.waystation.management.lifecycle.resilience.ResilienceReport.SiteLoss;
import io.waystation.management.monitoring.alert.AlarmCatalog;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Status;

import java.util.ArrayList;
import java.util.List;

/**
 * Shows the result of a resilience check: whether the cluster survives the loss of a node and of a
 * zone, and the findings.
 */
final class ReportView extends Details {
    private static final long serialVersionUID = 1;

    void show(ResilienceReport report) {
        removeAll();
        HorizontalLayout verdicts =
                new HorizontalLayout(
                        new Span(getTranslation("resilience.title")),
                        verdict("node", report.survivesNodeLoss(), report.nodes()),
                        verdict("zone", report.survivesZoneLoss(), report.zones().size()));
        if (report.siteLoss() != SiteLoss.NOT_CHECKED) {
            verdicts.add(siteVerdict(report), backupVerdict(report.backups()));
        }
        report.findings().stream()
                .map(Finding::kind)
                .filter(Finding.Kind::concernsAccess)
                .forEach(kind ->
                        verdicts.add(
                                Status.WARNING.badge(getTranslation("resilience.access." + kind))));
        verdicts.setWrap(true);
        verdicts.setAlignItems(Alignment.BASELINE);
        setSummary(verdicts);
        UnorderedList findings = new UnorderedList();
        for (Finding finding : report.findings()) {
            findings.add(
                    new ListItem(
                            getTranslation(
                                    "resilience.finding." + finding.kind(),
                                    finding.group(),
                                    subjects(finding))));
        }
        if (report.findings().isEmpty()) {
            findings.add(new ListItem(getTranslation("resilience.noFindings")));
        }
        add(findings);
    }

    private String subjects(Finding finding) {
        List<String> subjects =
                new ArrayList<>(finding.subjects().stream().map(ErrorMessages::translate).toList());
        if (finding.kind() == Finding.Kind.ALARM || finding.kind() == Finding.Kind.ADVISORY_ALARM) {
            subjects.set(0, AlarmCatalog.named(subjects.getFirst()).in(getLocale()).title());
        }
        return String.join(", ", subjects);
    }

    private Span siteVerdict(ResilienceReport report) {
        if (report.siteLoss() == ResilienceReport.SiteLoss.NONE
                && report.automaticSiteFailover()
                && !report.survivesSiteLoss()) {
            return Status.WARNING.badge(getTranslation("resilience.site.DIFFERS"));
        }
        Status status =
                switch (report.siteLoss()) {
                    case NONE -> report.survivesSiteLoss() ? Status.OK : Status.INFO;
                    case NEWEST_MESSAGES -> Status.INFO;
                    case UNPROTECTED -> Status.WARNING;
                    case UNKNOWN, SINGLE_SITE, NOT_CHECKED -> Status.NEUTRAL;
                };
        String key = report.survivesSiteLoss() ? "SURVIVES" : report.siteLoss().name();
        return status.badge(getTranslation("resilience.site." + key));
    }

    private Span backupVerdict(BackupState backups) {
        Status status =
                switch (backups) {
                    case RECENT -> Status.OK;
                    case OLD, MISSING -> Status.WARNING;
                    case UNKNOWN, NOT_CHECKED -> Status.NEUTRAL;
                };
        return status.badge(getTranslation("resilience.backups." + backups));
    }

    /**
     * Creates the badge for one failure domain. A cluster with a single node or zone gets a neutral
     * badge, because that is a deployment choice and not a fault.
     */
    private Span verdict(String domain, boolean survives, int count) {
        Status failed = count > 1 ? Status.WARNING : Status.NEUTRAL;
        return (survives ? Status.OK : failed)
                .badge(getTranslation("resilience." + domain + "." + survives));
    }
}
