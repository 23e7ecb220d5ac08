package io.waystation.webapp.ui.messaging.onboarding;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.messaging.onboarding.Application;
import io.waystation.management.messaging.onboarding.ExampleProgram;
import io.waystation.management.messaging.onboarding.Onboarding;
import io.waystation.webapp.ui.ClientLibraries;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.component.CopyButton;
import io.waystation.webapp.ui.component.TextDownload;

import java.util.function.BiFunction;

/** Asks what an application needs, creates that, and shows a program that uses it. */
public final class OnboardingPanel extends VerticalLayout {
    private static final long serialVersionUID = 1;

    private final TextField name = new TextField(getTranslation("onboarding.name"));
    private final Select<Application.Client> client = new Select<>();
    private final TextField destination = new TextField(getTranslation("onboarding.destination"));
    private final Checkbox sends = new Checkbox(getTranslation("onboarding.sends"), true);
    private final Checkbox receives = new Checkbox(getTranslation("onboarding.receives"), true);
    private final VerticalLayout result = new VerticalLayout();
    private final ConsoleView view;

    /** Creates the form with proposed names, which may be empty. */
    public OnboardingPanel(ConsoleView view, String proposedName, String proposedDestination) {
        this.view = view;
        setPadding(false);
        result.setPadding(false);
        name.setId("name");
        name.setValue(proposedName);
        destination.setId("destination");
        destination.setValue(proposedDestination);
        client.setId("client");
        client.setLabel(getTranslation("onboarding.client"));
        client.setItems(Application.Client.values());
        client.setItemLabelGenerator(each -> getTranslation("onboarding.client." + each));
        client.setValue(Application.Client.ROCKETMQ);
        Button create =
                view.button("add-application", () -> submit(Onboarding::add, "onboarding.added"));
        create.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        create.setVisible(
                CurrentUser.operatorOrNull() != null
                        && view.operator().may(Onboarding.ADD_APPLICATION));
        Button preview =
                view.button("show-code", () -> submit(Onboarding::preview, "onboarding.previewed"));
        add(
                new Span(getTranslation("onboarding.help")),
                row(name, client, destination, sends, receives, create, preview),
                result);
    }

    private static HorizontalLayout row(Component... components) {
        HorizontalLayout row = new HorizontalLayout(components);
        row.setAlignItems(FlexComponent.Alignment.BASELINE);
        row.setWrap(true);
        return row;
    }

    private void submit(
            BiFunction<Onboarding, Application, ExampleProgram> action, String noticeKey) {
        name.setInvalid(false);
        destination.setInvalid(false);
        Application application =
                new Application(
                        name.getValue().strip(),
                        client.getValue(),
                        destination.getValue().strip(),
                        sends.getValue(),
                        receives.getValue());
        view.attemptIn(
                this,
                () ->
                        show(
                                action.apply(
                                        view.operator().feature(Onboarding.class), application),
                                noticeKey));
    }

    private void show(ExampleProgram program, String noticeKey) {
        boolean isPython = client.getValue().usesPython();
        Pre code = new Pre(program.code());
        code.setId("example");
        code.setMaxHeight("none");
        HorizontalLayout files =
                row(
                        new CopyButton(code),
                        TextDownload.link(
                                "example-file",
                                isPython ? "example.py" : "Example.java",
                                program.code()));
        if (!program.caPem().isEmpty()) {
            files.add(TextDownload.link("example-ca", "ca.pem", program.caPem()));
        }
        switch (client.getValue()) {
            case JMS -> ClientLibraries.links("waystation-jms-.*\\.jar").forEach(files::add);
            case SOFAMQ ->
                    ClientLibraries.links("waystation-openmessaging-.*\\.jar").forEach(files::add);
            case ROCKETMQ, GRPC, OPENWIRE, AMQP, STOMP -> {}
        }
        result.removeAll();
        result.add(
                Status.INFO.badge(getTranslation(noticeKey, program.accessKey())),
                new Span(getTranslation(isPython ? "onboarding.runPython" : "onboarding.run")),
                files,
                code);
    }
}
