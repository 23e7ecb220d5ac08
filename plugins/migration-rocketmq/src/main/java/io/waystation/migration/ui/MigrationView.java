package io.waystation.migration.ui;

import com.vaadin.flow.router.Route;

import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.MainLayout;

/** The page of the RocketMQ migration. */
@Route(value = "migration", layout = MainLayout.class)
public final class MigrationView extends ConsoleView {
    private static final long serialVersionUID = 1;

    public MigrationView() {
        super("migration.title");
    }

    @Override
    public void refresh() {}
}
