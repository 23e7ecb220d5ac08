package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.Route;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.settings.NodeSettings;
import io.waystation.management.cluster.settings.NodeSettingsReport;
import io.waystation.management.cluster.settings.NodeSettingsReport.NodeStatus;
import io.waystation.management.cluster.settings.SettingState;
import io.waystation.management.lifecycle.upgrade.NodeRelease.Phase;
import io.waystation.management.lifecycle.upgrade.RollingPlan;
import io.waystation.management.lifecycle.upgrade.RollingUpgrades;
import io.waystation.management.service.Operator;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.lifecycle.upgrade.RollingPanel;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Shows and changes the settings of one node or of all, and restarts the nodes to apply them. */
@Route(value = Links.NODE_SETTINGS, layout = MainLayout.class)
public final class NodeSettingsView extends LiveView<NodeSettingsView.Data> {
    private static final long serialVersionUID = 1;

    private final TargetSelect node = new TargetSelect(this, "node");
    private final RollingPanel notes = new RollingPanel("settings-status");
    private final SettingsGrid grid = new SettingsGrid(false);
    private final Button apply;

    /** The page's data. Without a controller leader there is no plan, only the reason. */
    record Data(
            List<String> nodes,
            NodeSettingsReport report,
            @Nullable RollingPlan restart,
            Text restartProblem) {}

    public NodeSettingsView() {
        super("configuration.nodes");
        addToBar(node);
        NodeSettingDialogs dialogs = new NodeSettingDialogs(this, grid, node);
        action(
                NodeSettings.CHANGE_NODE_SETTINGS,
                "plugin-setting",
                () -> dialogs.editPlugin("plugin."));
        apply = action(RollingUpgrades.APPLY_NODE_SETTINGS, "apply-settings", this::confirmRestart);
        apply.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        new RowActions<SettingState>(this)
                .add(
                        NodeSettings.CHANGE_NODE_SETTINGS,
                        "change",
                        SettingsGrid::isEditable,
                        RetentionLimitsPanel.unlessRetention(dialogs::edit))
                .appendTo(grid, grid.rows());
        add(notes, grid);
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        node.preset(event);
        super.beforeEnter(event);
    }

    @Override
    public Data fetch(Operator operator) {
        List<String> nodes = operator.feature(NodeSettings.class).nodes();
        NodeSettingsReport report = operator.feature(NodeSettings.class).read(node.selection());
        try {
            return new Data(
                    nodes,
                    report,
                    operator.feature(RollingUpgrades.class).settingsStatus(),
                    Text.EMPTY);
        } catch (ManagementException e) {
            return new Data(nodes, report, null, e.text());
        }
    }

    @Override
    public void show(Data data) {
        node.offer(data.nodes);
        RollingPlan restart = data.restart;
        boolean isDue = restart != null && !restart.pending().isEmpty();
        apply.setEnabled(restart != null && isDue && restart.progress().phase() != Phase.RUNNING);
        if (restart == null) {
            notes.removeAll();
            notes.note(Status.WARNING, getTranslation("rolling.waiting"), data.restartProblem);
        } else {
            notes.show(restart, isDue);
        }
        data.report.nodes().forEach(this::showStatus);
        grid.show(data.report.settings());
    }

    private void showStatus(NodeStatus status) {
        if (!status.problem().isEmpty()) {
            notes.note(
                    Status.ERROR,
                    getTranslation("option.UNKNOWN", status.node(), ""),
                    status.problem());
        }
        if (!status.refusal().isEmpty()) {
            notes.note(
                    Status.ERROR,
                    getTranslation("option.reverted", status.node()),
                    status.refusal());
        }
        if (!status.pending().isEmpty()) {
            notes.note(
                    Status.WARNING,
                    getTranslation("option.restartDue", status.node()),
                    Text.join(", ", status.pending()));
        }
    }

    private void confirmRestart() {
        RollingUpgrades restarts = operator().feature(RollingUpgrades.class);
        RollingPanel.confirm(
                this,
                "button.apply-settings",
                "option.restart",
                restarts.settingsStatus(),
                allowDowntime -> {
                    RollingPlan _ =
                            restarts.applySettings(allowDowntime, RollingUpgrades.NODE_TIMEOUT_S);
                });
    }
}
