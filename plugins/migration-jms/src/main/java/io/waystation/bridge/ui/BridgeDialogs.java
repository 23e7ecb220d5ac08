package io.waystation.bridge.ui;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.bridge.Bridges;
import io.waystation.bridge.RemoteBrokers;
import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.config.RemoteBroker;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;

import java.util.List;

/** The dialogs that create, start and delete a bridge. */
record BridgeDialogs(ConsoleView view) {
    void create() {
        List<String> brokers =
                view.operator().feature(RemoteBrokers.class).list().stream()
                        .map(RemoteBroker::name)
                        .toList();
        if (brokers.isEmpty()) {
            view.showInfo(view.getTranslation("bridges.noBrokers"));
            return;
        }
        Fields fields = new Fields(view);
        TextField name = fields.text("name", "");
        Select<String> broker = fields.choice("broker", brokers);
        Select<Bridge.Direction> direction =
                fields.choice("direction", List.of(Bridge.Direction.values()));
        direction.setHelperText(fields.label("directionHelp"));
        Select<DestinationKind> kind = fields.choice("kind", List.of(DestinationKind.values()));
        TextField destination = fields.explained("destination", "");
        TextField remote = fields.explained("remoteDestination", "");
        new Form(view, view.getTranslation("button.bridge-create"))
                .wide()
                .with(name, broker, direction, kind, destination, remote)
                .require(name)
                .require(destination)
                .open(
                        "button.bridge-create",
                        () ->
                                bridges()
                                        .create(
                                                name.getValue(),
                                                broker.getValue(),
                                                direction.getValue(),
                                                kind.getValue(),
                                                destination.getValue(),
                                                remote.getValue()));
    }

    void start(Bridge bridge) {
        new Form(view, view.getTranslation("bridges.start", bridge.name()))
                .with(new Paragraph(view.getTranslation("bridges.startHelp")))
                .open("button.bridge-start", () -> bridges().start(bridge.name()));
    }

    void delete(Bridge bridge) {
        Checkbox force = new Checkbox(view.getTranslation("bridges.force"));
        force.setId("force");
        new Form(view, view.getTranslation("bridges.delete", bridge.name()))
                .with(new Paragraph(view.getTranslation("bridges.deleteHelp")), force)
                .destructive()
                .open(
                        "button.bridge-delete",
                        () -> bridges().delete(bridge.name(), force.getValue()));
    }

    private Bridges bridges() {
        return view.operator().feature(Bridges.class);
    }
}
