package io.waystation.bridge.ui;

import io.waystation.webapp.ui.Menu;
import io.waystation.webapp.ui.PluginTab;

import org.osgi.service.component.annotations.Component;

/** Places the {@link BridgesView} in the console's menu. */
@Component
public final class BridgesTab implements PluginTab {
    @Override
    public String entry() {
        return "jms.title";
    }

    @Override
    public Menu.Page page() {
        return Menu.tab(BridgesView.class, "bridges.title", "tasks/migrate-jms.md");
    }
}
