package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.messaging.jms.JmsMessageRoute;
import io.waystation.management.messaging.jms.JmsMessageRoutes;
import io.waystation.management.messaging.jms.RouteAccess;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;

import java.util.List;

/** A dialog that edits a route between JMS destinations, and then says who gains access. */
final class RouteForm {

    private final ConsoleView view;
    private final JmsMessageRoutes routes;
    private final TextField name;
    private final TextField from;
    private final TextArea to = new TextArea();
    private final Select<String> mode = new Select<>();
    private final TextField selector;

    RouteForm(ConsoleView view) {
        this.view = view;
        routes = view.operator().feature(JmsMessageRoutes.class);
        name = Inputs.text(view, "name");
        from = Inputs.text(view, "from");
        from.setHelperText(view.getTranslation("jms.fromHelp"));
        to.setId("to");
        to.setLabel(view.getTranslation("jms.to"));
        to.setHelperText(view.getTranslation("jms.toHelp", "queue://Consumer.*.{name}"));
        mode.setId("mode");
        mode.setLabel(view.getTranslation("jms.mode"));
        mode.setHelperText(view.getTranslation("jms.modeHelp"));
        mode.setItems(JmsMessageRoute.MODES);
        mode.setItemLabelGenerator(each -> view.getTranslation("jms.mode." + each));
        mode.setValue(JmsMessageRoute.MODES.getFirst());
        selector = Inputs.text(view, "selector");
    }

    void create() {
        List<String> taken = routes.list().stream().map(JmsMessageRoute::name).toList();
        form("button.jms-create-route")
                .check(name, () -> !taken.contains(name()), "jms.routeTaken")
                .open("button.jms-preview-route", this::preview);
    }

    void edit(JmsMessageRoute route) {
        name.setValue(route.name());
        name.setReadOnly(true);
        from.setValue(route.from());
        to.setValue(String.join("\n", route.to()));
        mode.setValue(route.mode());
        selector.setValue(route.selector());
        form("jms.editRoute").open("button.jms-preview-route", this::preview);
    }

    private Form form(String titleKey) {
        return new Form(view, view.getTranslation(titleKey))
                .wide()
                .with(name, from, to, mode, selector)
                .require(name)
                .require(from)
                .require(to);
    }

    /** A stored name may start or end with a space, so only typed text is stripped. */
    private String name() {
        return name.isReadOnly() ? name.getValue() : name.getValue().strip();
    }

    private void preview() {
        String source = from.getValue().strip();
        List<String> targets =
                to.getValue().lines().map(String::strip).filter(each -> !each.isEmpty()).toList();
        RouteAccess access =
                routes.preview(name(), source, targets, mode.getValue(), selector.getValue());
        Runnable put =
                () -> routes.put(name(), source, targets, mode.getValue(), selector.getValue());
        // A route that is not permitted is submitted too, so that the refusal is shown and audited.
        if (!access.permitted()) {
            put.run();
            return;
        }
        new Form(view, view.getTranslation("jms.route", name()))
                .wide()
                .with(
                        new AccessPreview(view, "jms.route.help", access.accessControl())
                                .gain("jms.route.sendToTargets", access.sendToTargets())
                                .gain("jms.route.readSource", access.readSource())
                                .content())
                .open("button.save", put);
    }
}
