package io.waystation.bridge.ui;

import io.waystation.management.Role;
import io.waystation.webapp.ui.Menu;
import io.waystation.webapp.ui.PluginTab;

import org.osgi.service.component.annotations.Component;

/** Places the {@link ActiveMqView} in the console's menu. */
@Component
public final class ActiveMqTab implements PluginTab {
    @Override
    public String entry() {
        return "jms.title";
    }

    @Override
    public Menu.Page page() {
        return Menu.tab(ActiveMqView.class, "activemq.title", "tasks/import-activemq.md")
                .needs(Role.ADMINISTRATOR);
    }
}
