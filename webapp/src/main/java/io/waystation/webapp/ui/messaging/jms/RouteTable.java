package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.grid.GridVariant;

import io.waystation.management.messaging.jms.JmsMessageRoute;
import io.waystation.management.messaging.jms.JmsMessageRoutes;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.RowActions;

/** The routes between JMS destinations. */
final class RouteTable extends JmsTable<JmsMessageRoute> {

    RouteTable(ConsoleView view) {
        super(view, "routes", JmsMessageRoute::name);
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.text("jms.name", this::title);
        grid.text("jms.mode", route -> view.getTranslation("jms.mode." + route.mode()));
        grid.text("jms.from", JmsMessageRoute::from);
        grid.text("jms.to", route -> String.join(", ", route.to())).setAutoWidth(false);
        grid.text("jms.selector", JmsMessageRoute::selector).setAutoWidth(false);
        new RowActions<JmsMessageRoute>(view)
                .add(
                        JmsMessageRoutes.PUT_JMS_ROUTE,
                        "jms-edit",
                        route -> !route.builtIn(),
                        route -> new RouteForm(view).edit(route))
                .add(
                        JmsMessageRoutes.DELETE_JMS_ROUTE,
                        "jms-delete",
                        route -> !route.builtIn(),
                        this::delete)
                .appendTo(grid, rows);
    }

    private String title(JmsMessageRoute route) {
        return route.builtIn()
                ? view.getTranslation("jms.builtInRoute", route.name())
                : route.name();
    }

    private void delete(JmsMessageRoute route) {
        confirm(
                "jms-delete",
                view.getTranslation("jms.delete", route.name()),
                view.getTranslation("jms.deleteRouteHelp"),
                () -> view.operator().feature(JmsMessageRoutes.class).delete(route.name()));
    }
}
