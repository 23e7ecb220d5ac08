package io.waystation.webapp.ui.lifecycle.balancer;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.html.UnorderedList;
import com.vaadin.flow.component.orderedlayout.FlexComponent.Alignment;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.provider.ListDataProvider;

import io.waystation.management.lifecycle.balancer.BalancerPlan;
import io.waystation.management.lifecycle.balancer.BalancerPlan.Listener;
import io.waystation.management.lifecycle.balancer.LoadBalancer;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.HelpLink;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.component.CopyButton;
import io.waystation.webapp.ui.component.TextDownload;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows what a load balancer needs, and HAProxy's configuration. Confined to the UI's session. */
public final class BalancerDialog {
    private final ConsoleView view;
    private final TextField bind = new TextField();
    private final Checkbox proxyProtocol = new Checkbox();
    private final VerticalLayout result = new VerticalLayout();

    private BalancerDialog(ConsoleView view) {
        this.view = view;
        bind.setId("bind");
        bind.setLabel(view.getTranslation("balancer.bind"));
        bind.setHelperText(view.getTranslation("balancer.bindHelp"));
        bind.addValueChangeListener(_ -> update());
        proxyProtocol.setId("proxy-protocol");
        proxyProtocol.setLabel(view.getTranslation("balancer.proxyProtocol"));
        proxyProtocol.addValueChangeListener(_ -> update());
        result.setPadding(false);
    }

    /** Returns a button that opens the dialog. */
    public static Button button(ConsoleView view) {
        return view.button("load-balancer", () -> new BalancerDialog(view).open());
    }

    private void open() {
        generate();
        HorizontalLayout options = new HorizontalLayout(bind, proxyProtocol);
        options.setAlignItems(Alignment.BASELINE);
        new Form(view, view.getTranslation("button.load-balancer"))
                .extraWide()
                .with(
                        new Div(
                                new Span(view.getTranslation("balancer.help") + " "),
                                new HelpLink("tasks/client-failover.md#load-balancers")),
                        options,
                        result)
                .show("button.close");
    }

    private void update() {
        bind.setInvalid(false);
        result.removeAll();
        view.attemptIn(bind, this::generate);
    }

    private void generate() {
        BalancerPlan plan =
                view.operator()
                        .feature(LoadBalancer.class)
                        .plan(bind.getValue(), proxyProtocol.getValue());
        UnorderedList notes = new UnorderedList();
        plan.notes().forEach(note -> notes.add(new ListItem(ErrorMessages.translate(note))));
        Pre file = new Pre(plan.haproxy());
        file.setId("haproxy");
        file.setWidthFull();
        Anchor publish = new Anchor(Links.GROUP_SETTINGS, view.getTranslation("balancer.publish"));
        // Loading the page also closes this dialog.
        publish.setRouterIgnore(true);
        HorizontalLayout actions =
                new HorizontalLayout(
                        new CopyButton(file),
                        TextDownload.link("haproxy-file", "haproxy.cfg", plan.haproxy()),
                        publish);
        actions.setAlignItems(Alignment.BASELINE);
        result.add(listeners(plan), notes, actions, file);
    }

    private DataGrid<Listener> listeners(BalancerPlan plan) {
        DataGrid<Listener> grid = new DataGrid<>(new ListDataProvider<>(plan.listeners()));
        grid.setId("listeners");
        grid.setAllRowsVisible(true);
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.text("balancer.listener", Listener::name);
        grid.text("balancer.ports", BalancerDialog::ports);
        grid.text(
                "balancer.healthCheck",
                each -> each.healthCheck().isEmpty() ? "TCP" : "HTTP GET " + each.healthCheck());
        grid.text("balancer.targets", each -> String.join(", ", each.targets()))
                .setAutoWidth(false)
                .setFlexGrow(4);
        return grid;
    }

    private static String ports(Listener listener) {
        return Stream.concat(Stream.of(listener.port()), listener.otherPorts().stream())
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
    }
}
