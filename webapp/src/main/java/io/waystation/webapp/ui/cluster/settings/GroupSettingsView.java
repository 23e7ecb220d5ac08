package io.waystation.webapp.ui.cluster.settings;

import io.waystation.management.lifecycle.setup.NodeSetup;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.Route;

import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.cluster.config.ConfigurationPlan;
import io.waystation.management.cluster.config.ConfigurationRevision.Difference;
import io.waystation.management.cluster.settings.Declaration;
import io.waystation.management.cluster.settings.GroupSettings;
import io.waystation.management.cluster.settings.SettingState;
import io.waystation.management.cluster.settings.SettingState.Value;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Shows and changes the options of one broker group or of all. They apply without a restart. */
@Route(value = Links.GROUP_SETTINGS, layout = MainLayout.class)
public final class GroupSettingsView extends LiveView<List<SettingState>> {
    private static final long serialVersionUID = 1;

    private final TargetSelect group = new TargetSelect(this, "group");
    private final Paragraph help = new Paragraph();
    private final SettingsGrid grid = new SettingsGrid(true);

    public GroupSettingsView() {
        super("configuration.groups");
        addToBar(group);
        new RowActions<SettingState>(this)
                .add(ClusterConfiguration.CHANGE_CONFIGURATION, "change", this::edit)
                .appendTo(grid, grid.rows());
        add(help, grid);
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        group.preset(event);
        super.beforeEnter(event);
    }

    @Override
    public List<SettingState> fetch(Operator operator) {
        return operator.feature(NodeSetup.class).isStandalone() ? List.of() : operator.feature(GroupSettings.class).read();
    }

    @Override
    public void show(List<SettingState> options) {
        help.setText(getTranslation(options.isEmpty() ? "option.standalone" : "option.groupHelp"));
        grid.setVisible(!options.isEmpty());
        group.offer(options.isEmpty() ? List.of() : groups(options.getFirst()));
        grid.show(options.stream().map(this::ofSelection).toList());
    }

    private static List<String> groups(SettingState option) {
        return option.values().stream().map(Value::group).distinct().toList();
    }

    private SettingState ofSelection(SettingState option) {
        List<String> selected = isShared(option.declaration()) ? List.of() : group.selection();
        return new SettingState(
                option.declaration(),
                option.values().stream()
                        .filter(value -> selected.isEmpty() || selected.contains(value.group()))
                        .toList(),
                option.overriddenBy());
    }

    private void edit(SettingState row) {
        new SettingsForm(this, isShared(row.declaration()) ? allGroups() : group.text(), row, true)
                .open(grid.sectionOf(row), options -> preview(groups(row), options));
    }

    private void preview(List<String> groups, Map<String, String> options) {
        Map<String, String> changes = GroupSettings.changes(groups, options);
        ConfigurationPlan plan = operator().feature(ClusterConfiguration.class).plan(changes);
        List<ChangePreview.Row> rows = new ArrayList<>();
        for (Difference change : plan.changes()) {
            Declaration option =
                    grid.rows()
                            .find(GroupSettings.optionOf(change.key()))
                            .orElseThrow()
                            .declaration();
            rows.add(
                    new ChangePreview.Row(
                            isShared(option) ? allGroups() : GroupSettings.groupOf(change.key()),
                            SettingTexts.label(option),
                            text(option, change.before()),
                            text(option, change.after())));
        }
        ChangePreview.of(this, "overview.group", rows, plan.effects())
                .open(
                        "button.save",
                        () -> {
                            long unused =
                                    operator().feature(ClusterConfiguration.class).change(plan.seenRevision(), changes);
                        });
    }

    private static boolean isShared(Declaration option) {
        return GroupSettings.isShared(option.key());
    }

    private String allGroups() {
        return getTranslation("configuration.all.group");
    }

    private static String text(Declaration option, String value) {
        return value.isEmpty()
                ? SettingTexts.text("option.unset", SettingTexts.fallback(option, true))
                : option.readable(value);
    }
}
