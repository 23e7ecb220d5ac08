package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.messaging.DeliverySettings;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.WholeNumberField;

/** The fields that the forms for creating and editing a consumer group share. */
final class DeliveryFields {
    private final IntegerField retries;
    private final TextField delays;
    private final Checkbox ordered;

    DeliveryFields(Component view, DeliverySettings initial) {
        retries = new WholeNumberField(view.getTranslation("groups.retries"));
        retries.setId("group-retries");
        retries.setHelperText(view.getTranslation("groups.retriesHelp"));
        retries.setValue(initial.retriesMax());
        delays = new TextField(view.getTranslation("groups.retryDelays"));
        delays.setId("group-retry-delays");
        delays.setHelperText(view.getTranslation("groups.retryDelaysHelp"));
        delays.setValue(initial.retryDelays());
        ordered = new Checkbox(view.getTranslation("groups.ordered"), initial.ordered());
        ordered.setId("group-ordered");
    }

    Form addTo(Form form) {
        return form.with(retries, delays, ordered).requireRange(retries, 0, Integer.MAX_VALUE);
    }

    DeliverySettings value() {
        return new DeliverySettings(
                retries.getValue(), ordered.getValue(), delays.getValue().strip());
    }
}
