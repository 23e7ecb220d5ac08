package io.waystation.webapp.ui.resilience;

import com.vaadin.flow.component.details.Details;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.html.UnorderedList;
import com.vaadin.flow.component.orderedlayout.FlexComponent.Alignment;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;

import io.waystation.management.resilience.Finding;
import io.waystation.management.resilience.ResilienceReport;
import io.waystation.webapp.ui.Status;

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
                                    String.join(", ", finding.subjects()))));
        }
        if (report.findings().isEmpty()) {
            findings.add(new ListItem(getTranslation("resilience.noFindings")));
        }
        add(findings);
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
