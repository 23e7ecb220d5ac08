package io.waystation.webapp.ui.lifecycle.resilience;

import com.vaadin.flow.component.AttachEvent;
import com.vaadin.flow.component.DetachEvent;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.UIDetachedException;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;

import io.waystation.management.ManagementException;
import io.waystation.management.lifecycle.resilience.Finding;
import io.waystation.management.lifecycle.resilience.RepairPlan;
import io.waystation.management.lifecycle.resilience.Resilience;
import io.waystation.management.lifecycle.resilience.ResilienceReport;
import io.waystation.management.lifecycle.topology.ClusterSpread;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.lifecycle.balancer.BalancerDialog;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * The live result of the resilience check, with the buttons that act on it. It polls while it is
 * attached.
 */
public final class ResiliencePanel extends HorizontalLayout {
    private static final long serialVersionUID = 1;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final ReportView report = new ReportView();
    private final Button repair;
    private final Button balancer;
    private final Button spread;
    private final int nodesMin;
    private transient @Nullable ResilienceReport latest;
    private transient AtomicBoolean isPolling = new AtomicBoolean();

    /**
     * Creates the panel.
     *
     * @param nodesMin the cluster size below which the panel is hidden
     */
    public ResiliencePanel(ConsoleView view, int nodesMin) {
        this.nodesMin = nodesMin;
        repair = view.button("repair-cluster", () -> new RepairForm(view).open());
        repair.setVisible(false);
        balancer = BalancerDialog.button(view);
        spread = view.button("spread-cluster", () -> new SpreadForm(view).open());
        setId("resilience");
        setWidthFull();
        setVisible(nodesMin <= 1);
        report.setSummaryText(getTranslation("resilience.title"));
        setAlignItems(Alignment.BASELINE);
        addAndExpand(report);
        add(repair);
    }

    /** Shows the findings, which are collapsed at first. */
    public void expandFindings() {
        report.setOpened(true);
    }

    /** Returns the displayed resilience report, or empty until the first check has finished. */
    public Optional<ResilienceReport> latest() {
        return Optional.ofNullable(latest);
    }

    @Override
    protected void onAttach(AttachEvent event) {
        Operator operator = CurrentUser.operatorOrNull();
        if (operator != null) {
            UI ui = event.getUI();
            AtomicBoolean isActive = new AtomicBoolean(true);
            isPolling = isActive;
            // Poll on a separate thread instead of the shared refresh pool, because an unresponsive
            // node delays a resilience check by seconds.
            Thread.startVirtualThread(() -> poll(ui, operator, isActive));
        }
    }

    @Override
    protected void onDetach(DetachEvent event) {
        isPolling.set(false);
    }

    private void poll(UI ui, Operator operator, AtomicBoolean isActive) {
        try {
            while (isActive.get()) {
                ResilienceReport result = operator.feature(Resilience.class).check();
                boolean mayRepair =
                        operator.may(Resilience.REPAIR_CLUSTER) && isRepairable(operator, result);
                boolean maySpread = operator.may(ClusterSpread.SPREAD_CLUSTER);
                Future<?> _ = ui.access(() -> show(result, mayRepair, maySpread));
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        } catch (ManagementException | UIDetachedException sessionEnded) {
            // The user's session has ended, so stop polling. Nothing else causes these exceptions,
            // because the resilience check reports cluster failures in its result instead of
            // throwing.
        }
    }

    /** Returns whether a finding concerns the layout, and a repair can change that layout now. */
    private static boolean isRepairable(Operator operator, ResilienceReport result) {
        boolean concernsLayout =
                result.findings().stream()
                        .map(Finding::kind)
                        .anyMatch(kind ->
                                kind != Finding.Kind.SINGLE_ZONE
                                        && !kind.concernsAccess()
                                        && !kind.concernsClients()
                                        && !kind.concernsDisasters());
        if (!concernsLayout) {
            return false;
        }
        try {
            // The choice matters only in two zones, where the dialog asks for it.
            RepairPlan plan = operator.feature(Resilience.class).previewRepair("degrade");
            return !plan.steps().isEmpty() && plan.obstacle().isEmpty();
        } catch (ManagementException noLeader) {
            return false;
        }
    }

    private void show(ResilienceReport result, boolean mayRepair, boolean maySpread) {
        setVisible(result.nodes() >= nodesMin);
        latest = result;
        report.show(result);
        List<Finding.Kind> kinds = result.findings().stream().map(Finding::kind).toList();
        boolean awaitsRoutes = kinds.contains(Finding.Kind.CLIENTS_AWAIT_ROUTES);
        if (awaitsRoutes || kinds.contains(Finding.Kind.CLIENTS_RETRY)) {
            HorizontalLayout remedies = new HorizontalLayout(balancer);
            if (maySpread && awaitsRoutes) {
                remedies.add(spread);
            }
            report.add(remedies);
        }
        repair.setVisible(mayRepair);
    }
}
