package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.Route;

import io.waystation.management.cluster.config.ClusterConfiguration;
import io.waystation.management.cluster.settings.GroupSettings;
import io.waystation.management.cluster.settings.SettingState;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;

import java.util.List;

/** Shows and changes the options of one broker group or of all. They apply without a restart. */
@Route(value = Links.GROUP_SETTINGS, layout = MainLayout.class)
public final class GroupSettingsView extends LiveView<List<SettingState>> {
    private static final long serialVersionUID = 1;

    private final TargetSelect group = new TargetSelect(this, "group");
    private final Paragraph help = new Paragraph();
    private final SettingsGrid grid = new SettingsGrid(true);
    private final transient GroupOptionDialogs dialogs = new GroupOptionDialogs(this, grid, group);

    public GroupSettingsView() {
        super("configuration.groups");
        addToBar(group);
        new RowActions<SettingState>(this)
                .add(
                        ClusterConfiguration.CHANGE_CONFIGURATION,
                        "change",
                        RetentionLimitsPanel.unlessRetention(dialogs::edit))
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
        return operator.feature(NodeSetup.class).isStandalone()
                ? List.of()
                : operator.feature(GroupSettings.class).read();
    }

    @Override
    public void show(List<SettingState> options) {
        help.setText(getTranslation(options.isEmpty() ? "option.standalone" : "option.groupHelp"));
        grid.setVisible(!options.isEmpty());
        group.offer(options.isEmpty() ? List.of() : GroupOptionDialogs.groups(options.getFirst()));
        grid.show(options.stream().map(dialogs::ofSelection).toList());
    }
}
