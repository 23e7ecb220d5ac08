package io.waystation.webapp.ui.messaging.onboarding;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.Role;
import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.management.messaging.onboarding.ClientAddress;
import io.waystation.management.messaging.onboarding.ClientAddresses;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.component.CopyButton;

import java.util.List;
import java.util.stream.Collectors;

/** The address of the cluster for each kind of client, and what keeps a port closed. */
public final class AddressPanel extends Div {
    private static final long serialVersionUID = 1;

    private transient List<ClientAddress> shown = List.of();

    public AddressPanel() {
        setId("client-addresses");
        addClassName("panel");
        setVisible(false);
    }

    /** Returns nothing for a user whose role is limited to names. */
    public static List<ClientAddress> load(Operator operator) {
        return operator.has(Role.VIEWER)
                ? operator.feature(ClientAddresses.class).list()
                : List.of();
    }

    /** Leaves unchanged addresses alone, so that a refresh keeps the user's selection. */
    public void show(List<ClientAddress> addresses) {
        if (addresses.equals(shown)) {
            return;
        }
        shown = addresses;
        removeAll();
        setVisible(!addresses.isEmpty());
        Div rows = new Div();
        rows.addClassName("addresses");
        addresses.stream()
                .filter(each -> each.state() != ClientAddress.State.NOT_INSTALLED)
                .forEach(each -> addRow(rows, each));
        add(new H3(getTranslation("addresses.title")), rows);
        String missing =
                addresses.stream()
                        .filter(each ->
                                each.state() == ClientAddress.State.NOT_INSTALLED
                                        && each.client().isChoice())
                        .map(each -> getTranslation("addresses.client." + each.client()))
                        .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            add(note(getTranslation("addresses.notInstalled", missing), "label"));
        }
    }

    private void addRow(Div rows, ClientAddress client) {
        Span address = new Span(client.address());
        address.setId("address-" + client.client());
        address.addClassName("address");
        Div details = new Div(address);
        details.setId("client-" + client.client());
        if (client.usesTls() && !client.address().isEmpty() && !client.address().contains("://")) {
            details.add(new Span(" "), Status.NEUTRAL.badge("TLS"));
        }
        if (!client.internalAddress().isEmpty()) {
            details.add(
                    note(getTranslation("addresses.internal", client.internalAddress()), "label"));
        }
        client.problems().forEach(each -> details.add(note(describe(each), "closed")));
        Status status =
                switch (client.state()) {
                    case READY -> Status.OK;
                    case PARTIAL -> Status.WARNING;
                    case UNAVAILABLE, NOT_INSTALLED -> Status.ERROR;
                };
        rows.add(
                new Span(getTranslation("addresses.client." + client.client())),
                status.badge(getTranslation("addresses.state." + client.state())),
                details,
                client.address().isEmpty() ? new Span() : new CopyButton(address));
    }

    private String describe(ClientAddress.Problem problem) {
        return problem.state() == NodePort.State.FAILED || problem.state() == NodePort.State.NONE
                ? getTranslation(
                        "addresses.problem." + problem.state(), problem.node(), problem.address())
                : getTranslation(
                        "addresses.problem",
                        problem.node(),
                        getTranslation("ports.state." + problem.state()));
    }

    private static Div note(String text, String style) {
        Div note = new Div(text);
        note.addClassName(style);
        return note;
    }
}
