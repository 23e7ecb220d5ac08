package io.waystation.webapp.ui.lifecycle.upgrade;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.Route;

import io.waystation.management.lifecycle.upgrade.NodeRelease;
import io.waystation.management.lifecycle.upgrade.NodeRelease.Phase;
import io.waystation.management.lifecycle.upgrade.RollingPlan;
import io.waystation.management.lifecycle.upgrade.RollingUpgrades;
import io.waystation.management.lifecycle.upgrade.Upgrade;
import io.waystation.management.lifecycle.upgrade.Upgrades;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;

import java.util.List;

/** Shows the release that each node runs, starts a rolling upgrade and shows its progress. */
@Route(value = "upgrade", layout = MainLayout.class)
public final class UpgradeView extends LiveView<UpgradeView.State> {
    private static final long serialVersionUID = 1;

    private final RollingPanel status = new RollingPanel("upgrade-status");
    private final DataGrid<NodeRelease> grid = new DataGrid<>();
    private final Button start;
    private final Button finalizeUpgrade;

    record State(RollingPlan plan, Upgrade levels) {}

    public UpgradeView() {
        super("rolling.title");
        start = action(RollingUpgrades.UPGRADE_CLUSTER, "start-upgrade", this::confirmStart);
        finalizeUpgrade =
                action(Upgrades.FINALIZE_UPGRADE, "finalize-upgrade", () -> UpgradeForm.open(this));
        grid.setId("releases");
        grid.text("rolling.node", NodeRelease::node);
        grid.text("rolling.running", NodeRelease::running);
        grid.text("rolling.installed", NodeRelease::installed);
        grid.time("rolling.started", NodeRelease::startedMs);
        add(new Paragraph(getTranslation("rolling.help")), status, grid);
    }

    @Override
    public State fetch(Operator operator) {
        return new State(
                operator.feature(RollingUpgrades.class).status(false),
                operator.feature(Upgrades.class).status(List.of()));
    }

    @Override
    public void show(State state) {
        RollingPlan plan = state.plan();
        Phase phase = plan.progress().phase();
        status.show(plan, true);
        grid.setItems(plan.nodes());
        start.setEnabled(phase != Phase.RUNNING);
        finalizeUpgrade.setEnabled(state.levels().needsFinalization());
    }

    /**
     * Asks for confirmation to start the upgrade, or a rolling restart of all nodes if none needs
     * upgrading.
     */
    private void confirmStart() {
        RollingUpgrades upgrades = operator().feature(RollingUpgrades.class);
        boolean all = upgrades.status(false).pending().isEmpty();
        RollingPanel.confirm(
                this,
                "button.start-upgrade",
                all ? "rolling.restart" : "rolling.upgrade",
                upgrades.status(all),
                allowDowntime -> {
                    RollingPlan _ =
                            upgrades.start(all, allowDowntime, RollingUpgrades.NODE_TIMEOUT_S);
                });
    }
}
