package io.waystation.webapp.ui.settings;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.tabs.Tab;
import com.vaadin.flow.component.tabs.Tabs;
import com.vaadin.flow.router.RouterLink;

/** The links between the Configuration pages. */
final class ConfigurationTabs extends Tabs {
    private static final long serialVersionUID = 1;

    ConfigurationTabs(Component current) {
        setAutoselect(false);
        link(current, "nodes", NodeSettingsView.class);
        link(current, "groups", GroupSettingsView.class);
        link(current, "effective", EffectiveSettingsView.class);
        link(current, "history", HistoryView.class);
        link(current, "definitions", DefinitionsView.class);
    }

    private void link(Component current, String name, Class<? extends Component> view) {
        RouterLink link = new RouterLink(getTranslation("configuration.tab." + name), view);
        link.setId("tab-" + name);
        Tab tab = new Tab(link);
        add(tab);
        if (view.isInstance(current)) {
            setSelectedTab(tab);
        }
    }
}
