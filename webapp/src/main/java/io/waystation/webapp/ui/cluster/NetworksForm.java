package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.data.value.ValueChangeMode;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.Zone;
import io.waystation.management.cluster.Zones;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A dialog that edits the client networks of a zone, with a live preview of the effect. */
record NetworksForm(ConsoleView view, Zone zone) {

    private static final Pattern SEPARATOR = Pattern.compile("[,;\\s]+");

    void open() {
        TextField networks = new TextField(text("zones.networks"));
        networks.setId("networks-of-zone");
        networks.setHelperText(text("zones.example"));
        networks.setValue(String.join(", ", zone.networks()));
        networks.setValueChangeMode(ValueChangeMode.LAZY);
        Paragraph preview = new Paragraph();
        preview.setId("preview");
        preview.addClassName("narrow");
        networks.addValueChangeListener(event -> preview.setText(preview(event.getValue())));
        new Form(view, text("zones.change", zone.name()))
                .with(networks, preview)
                .open(
                        "button.change-networks",
                        () ->
                                view.operator()
                                        .feature(Zones.class)
                                        .changeNetworks(zone.name(), list(networks.getValue())));
    }

    /**
     * Returns the preview text that describes the effect of the entered client networks, or the
     * validation error if they are invalid.
     */
    private String preview(String networks) {
        try {
            Map<String, List<String>> changes =
                    view.operator()
                            .feature(Zones.class)
                            .previewNetworks(zone.name(), list(networks));
            return changes.isEmpty()
                    ? text("zones.same")
                    : changes.entrySet().stream()
                            .map(change -> describe(change.getKey(), change.getValue()))
                            .collect(Collectors.joining(" "));
        } catch (ManagementException e) {
            return ErrorMessages.text(view, e);
        }
    }

    private String describe(String name, List<String> networks) {
        return networks.isEmpty()
                ? text("zones.fromNowhere", name)
                : text("zones.from", name, String.join(", ", networks));
    }

    private String text(String key, Object... parameters) {
        return view.getTranslation(key, parameters);
    }

    private static List<String> list(String networks) {
        return SEPARATOR.splitAsStream(networks).filter(network -> !network.isEmpty()).toList();
    }
}
