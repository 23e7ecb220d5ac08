package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Div;

import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.cluster.settings.GroupSettings;
import io.waystation.management.cluster.settings.NodeSettings;
import io.waystation.management.cluster.settings.SettingState;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.RowActions;

import java.util.List;
import java.util.function.Consumer;

/**
 * Shows and changes the limits of the topics without a policy. They are options of the broker
 * groups in a cluster, and settings of a standalone node. Callers must hold the session lock.
 */
public final class RetentionLimitsPanel extends Div {
    private static final long serialVersionUID = 1;

    private final TargetSelect target;
    private final boolean isStandalone;
    private final SettingsGrid grid;
    private final transient GroupOptionDialogs groups;
    private final Anchor restart =
            new Anchor(Links.NODE_SETTINGS, getTranslation("retention.restartDue"));

    /** The limits, as {@link #fetch} has read them. */
    public record Data(List<SettingState> limits) {}

    public RetentionLimitsPanel(ConsoleView view) {
        isStandalone = CurrentUser.management().isStandalone();
        target = new TargetSelect(view, isStandalone ? "node" : "group");
        target.setVisible(!isStandalone);
        grid = new SettingsGrid(!isStandalone);
        grid.setAllRowsVisible(true);
        groups = new GroupOptionDialogs(view, grid, target);
        RowActions<SettingState> actions = new RowActions<>(view);
        if (isStandalone) {
            actions.add(
                    NodeSettings.CHANGE_NODE_SETTINGS,
                    "change",
                    SettingsGrid::isEditable,
                    new NodeSettingDialogs(view, grid, target)::edit);
        } else {
            actions.add(ClusterConfiguration.CHANGE_CONFIGURATION, "change", groups::edit);
        }
        actions.appendTo(grid, grid.rows());
        restart.setVisible(false);
        add(target, grid, restart);
    }

    /** Returns a row action that leads to the retention page for the limits that it has. */
    static Consumer<SettingState> unlessRetention(Consumer<SettingState> edit) {
        return row -> {
            if (isLimit(row)) {
                Links.open(Links.TOPIC_POLICIES);
            } else {
                edit.accept(row);
            }
        };
    }

    private static boolean isLimit(SettingState row) {
        return row.declaration()
                .key()
                .matches("(?i)(broker\\.)?retention\\.?(hours|bytes|diskPercent)");
    }

    /** Reads the limits. It does not need the session lock. */
    public Data fetch(Operator operator) {
        List<SettingState> all =
                isStandalone
                        ? operator.feature(NodeSettings.class).read(List.of()).settings()
                        : operator.feature(GroupSettings.class).read();
        return new Data(all.stream().filter(RetentionLimitsPanel::isLimit).toList());
    }

    public void show(Data data) {
        if (isStandalone || data.limits.isEmpty()) {
            grid.show(data.limits);
            restart.setVisible(
                    data.limits.stream()
                            .flatMap(row -> row.values().stream())
                            .anyMatch(value -> value.state() == SettingState.State.PENDING));
        } else {
            target.offer(GroupOptionDialogs.groups(data.limits.getFirst()));
            grid.show(data.limits.stream().map(groups::ofSelection).toList());
        }
    }
}
