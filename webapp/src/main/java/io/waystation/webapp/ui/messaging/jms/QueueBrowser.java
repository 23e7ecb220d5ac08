package io.waystation.webapp.ui.messaging.jms;

import io.waystation.management.messaging.jms.JmsManagement;
import static io.waystation.webapp.ui.ConsoleView.abbreviate;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.messaging.jms.JmsMessage;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;

/** A dialog that pages through the messages of a JMS queue. Callers must hold the session lock. */
final class QueueBrowser {
    private final ConsoleView view;
    private final String queue;
    private final DataGrid<JmsMessage> messages = new DataGrid<>();
    private final TextField selector = new TextField();
    private final MessageDetails details = new MessageDetails();
    private final Button nextPage;
    private String appliedSelector = "";
    private String cursor = "";

    QueueBrowser(ConsoleView view, String queue) {
        this.view = view;
        this.queue = queue;
        nextPage = view.button("next-page", () -> show(appliedSelector, cursor));
        messages.setId("messages");
        messages.time("jms.sentAt", JmsMessage::timestampMs).setFlexGrow(0);
        messages.text("jms.destination", JmsMessage::destination);

        messages.text(
                        "jms.body",
                        message ->
                                message.isBodyWithheld()
                                        ? messages.getTranslation("roles.bodyWithheld")
                                        : abbreviate(message.preview()))
                .setAutoWidth(false)
                .setFlexGrow(3);
        messages.addSelectionListener(
                event ->
                        event.getFirstSelectedItem()
                                .ifPresentOrElse(details::show, details::clear));
        selector.setId("selector");
        selector.setLabel(view.getTranslation("jms.selector"));
        selector.setHelperText(view.getTranslation("jms.browseHelp"));
    }

    void open() {
        show("", "");
        Button find =
                view.button(
                        "find",
                        () -> view.attemptIn(selector, () -> show(selector.getValue(), "")));
        HorizontalLayout search = new HorizontalLayout(selector, find, nextPage);
        search.setAlignItems(FlexComponent.Alignment.BASELINE);
        search.expand(selector);
        Div results = new Div(messages, details);
        results.addClassNames("results", "jms-results");
        new Form(view, queue).extraWide().with(search, results).show("button.close");
    }

    private void show(String expression, String from) {
        JmsMessage.Page page = view.operator().feature(JmsManagement.class).browse(queue, expression, from);
        messages.setItems(page.messages());
        details.clear();
        page.messages().stream().findFirst().ifPresent(messages::select);
        appliedSelector = expression;
        cursor = page.next();
        nextPage.setEnabled(!cursor.isEmpty());
    }
}
