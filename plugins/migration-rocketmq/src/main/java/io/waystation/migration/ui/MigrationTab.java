package io.waystation.migration.ui;

import io.waystation.webapp.ui.Menu;
import io.waystation.webapp.ui.PluginTab;

import org.osgi.service.component.annotations.Component;

/** Places the {@link MigrationView} in the console's menu. */
@Component
public final class MigrationTab implements PluginTab {
    @Override
    public String entry() {
        return "menu.applications";
    }

    @Override
    public Menu.Page page() {
        return Menu.tab(MigrationView.class, "migration.title", "tasks/migrate-rocketmq.md");
    }
}
