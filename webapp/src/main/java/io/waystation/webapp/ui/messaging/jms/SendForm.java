package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.messaging.jms.JmsDestination;
import io.waystation.management.messaging.jms.JmsDraft;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.WholeNumberField;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/** A dialog that sends a text message to a JMS destination. Callers must hold the session lock. */
final class SendForm {

    private static final int PRIORITY_DEFAULT = 4;
    private static final int PRIORITY_MAX = 9;

    private final ConsoleView view;
    private final TextField correlationId;
    private final TextField type;
    private final TextField replyTo;
    private final TextField timeToLive;
    private final IntegerField priority;
    private final TextArea properties;
    private final TextArea body;

    SendForm(ConsoleView view) {
        this.view = view;
        correlationId = Inputs.text(view, "correlationId");
        type = Inputs.text(view, "type");
        replyTo = Inputs.text(view, "replyTo");
        timeToLive = Inputs.text(view, "timeToLive");
        timeToLive.setValue("0");
        priority = new WholeNumberField(view.getTranslation("jms.priority"));
        priority.setValue(PRIORITY_DEFAULT);
        properties = area("properties");
        properties.setHelperText(view.getTranslation("jms.propertiesHelp"));
        body = area("body");
    }

    private TextArea area(String name) {
        TextArea area = new TextArea(view.getTranslation("jms." + name));
        area.setId(name);
        area.setMaxHeight("12rem");
        return area;
    }

    void open(JmsDestination destination) {
        FormLayout headers = new FormLayout(correlationId, type, replyTo, priority, timeToLive);
        headers.setResponsiveSteps(
                new FormLayout.ResponsiveStep("0", 1), new FormLayout.ResponsiveStep("30rem", 3));
        new Form(view, destination.name())
                .wide()
                .with(headers, properties, body)
                .requireRange(priority, 0, PRIORITY_MAX)
                .check(timeToLive, () -> Inputs.number(timeToLive) >= 0, "messages.badOffset")
                .check(
                        properties,
                        () -> properties().size() == lines().count(),
                        "jms.badProperties")
                .open(
                        "button.send",
                        () ->
                                view.showInfo(
                                        view.getTranslation(
                                                "jms.sent",
                                                view.operator()
                                                        .feature(JmsManagement.class)
                                                        .send(
                                                                destination.kind(),
                                                                destination.name(),
                                                                draft()))));
    }

    private JmsDraft draft() {
        return new JmsDraft(
                body.getValue(),
                correlationId.getValue(),
                type.getValue(),
                replyTo.getValue().strip(),
                priority.getValue(),
                Inputs.number(timeToLive),
                properties());
    }

    private Stream<String> lines() {
        return properties.getValue().lines().filter(line -> !line.isBlank());
    }

    private Map<String, String> properties() {
        Map<String, String> parsed = new LinkedHashMap<>();
        lines().map(line -> line.split("=", 2))
                .filter(sides -> sides.length == 2)
                .forEach(sides -> parsed.put(sides[0].strip(), sides[1].strip()));
        return parsed;
    }
}
