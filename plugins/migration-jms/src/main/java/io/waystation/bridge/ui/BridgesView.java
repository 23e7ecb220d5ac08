package io.waystation.bridge.ui;

import com.vaadin.flow.router.Route;

import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.MainLayout;

/** The page of the JMS bridge. */
@Route(value = "bridges", layout = MainLayout.class)
public final class BridgesView extends ConsoleView {
    private static final long serialVersionUID = 1;

    public BridgesView() {
        super("bridges.title");
    }

    @Override
    public void refresh() {}
}
