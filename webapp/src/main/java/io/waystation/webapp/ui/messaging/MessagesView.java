package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.AfterNavigationEvent;
import com.vaadin.flow.router.AfterNavigationObserver;
import com.vaadin.flow.router.Route;

import io.waystation.management.messaging.Delivery;
import io.waystation.management.messaging.FoundMessage;
import io.waystation.management.messaging.MessageDraft;
import io.waystation.management.messaging.Messages;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds messages, shows them, sends. */
@Route(value = "messages", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.MESSAGING,
        order = 30,
        icon = VaadinIcon.ENVELOPE_O,
        title = "messages.title")
public final class MessagesView extends ConsoleView implements AfterNavigationObserver {

    private static final long serialVersionUID = 1;

    /** Query parameter: whose oldest messages are to be shown. */
    static final String TOPIC = "topic";

    /** Ways to find some. */
    enum By {
        KEY,
        ID,
        LAST_HOUR,
        OLDEST
    }

    private final TextField topic = new TextField(getTranslation("topics.name"));
    private final Select<By> by = new Select<>();
    private final TextField what = new TextField(getTranslation("messages.what"));
    private final Grid<FoundMessage> grid = new Grid<>();
    private final Pre detail = new Pre();

    public MessagesView() {
        super("messages.title");
        topic.setId("topic");
        what.setId("what");
        by.setId("by");
        by.setLabel(getTranslation("messages.by"));
        by.setItems(By.values());
        by.setItemLabelGenerator(way -> getTranslation("messages.by." + way));
        by.setValue(By.KEY);
        HorizontalLayout search = new HorizontalLayout(topic, by, what, button("find", this::find));
        search.setAlignItems(FlexComponent.Alignment.BASELINE);
        configureGrid();
        detail.setId("detail");
        detail.addClassName("detail");
        action(Messages.SEND_MESSAGE, "send-message", this::send);
        action(Messages.SEE_MESSAGES, "trace-message", this::trace);
        action(Messages.RESEND_MESSAGE, "resend-message", this::resend);
        action(Messages.RESEND_MESSAGE, "resend-all", this::resendAll);
        widen(grid);
        add(search, grid, detail);
    }

    private void configureGrid() {
        grid.setId("messages");
        grid.addColumn(message -> message.brokerGroup() + "/" + message.queue())
                .setHeader(getTranslation("groups.queue"));
        grid.addColumn(FoundMessage::offset).setHeader(getTranslation("messages.offset"));
        grid.addColumn(message -> Instant.ofEpochMilli(message.storedAtMs()).toString())
                .setHeader(getTranslation("messages.stored"));
        grid.addColumn(FoundMessage::tag).setHeader(getTranslation("messages.tag"));
        grid.addColumn(message -> String.join(" ", message.keys()))
                .setHeader(getTranslation("messages.keys"));
        grid.addColumn(message -> beginning(message.body()))
                .setHeader(getTranslation("messages.body"));
        grid.asSingleSelect().addValueChangeListener(event -> showDetail(event.getValue()));
    }

    private void showDetail(@Nullable FoundMessage message) {
        if (message == null) {
            detail.setText("");
            return;
        }
        StringBuilder text = new StringBuilder();
        text.append(message.isText() ? "" : getTranslation("messages.hex") + "\n")
                .append(message.body())
                .append("\n\n");
        message.properties()
                .forEach(
                        (name, value) ->
                                text.append(name).append(" = ").append(value).append('\n'));
        text.append("brokerId = ").append(message.brokerId());
        detail.setText(text.toString());
    }

    private void find() {
        Messages messages = operator().messages();
        String name = topic.getValue().strip();
        String wanted = what.getValue().strip();
        List<FoundMessage> found =
                switch (by.getValue()) {
                    case KEY -> messages.byKey(name, wanted);
                    case ID -> messages.byId(name, wanted);
                    case LAST_HOUR ->
                            messages.since(
                                    name, Instant.now().minus(Duration.ofHours(1)).toEpochMilli());
                    case OLDEST -> messages.since(name, 0);
                };
        grid.setItems(found);
        if (found.isEmpty()) {
            tell(getTranslation("messages.none"));
        }
    }

    private void send() {
        new MessageForm(this, new MessageDraft(topic.getValue(), "", List.of(), Map.of(), ""), "")
                .open(getTranslation("button.send-message"), operator().messages()::send);
    }

    /** As it was, or changed before. */
    private void resend() {
        withChosen(
                grid,
                message -> {
                    MessageDraft copy = MessageDraft.copyOf(message);
                    MessageForm form =
                            message.isText()
                                    ? new MessageForm(this, copy, message.body())
                                    : new MessageForm(this, copy, "").withoutBody();
                    form.open(
                            getTranslation("messages.resend"),
                            changed -> operator().messages().resend(message, changed));
                });
    }

    private void resendAll() {
        Operator operator = operator();
        List<FoundMessage> all = grid.getListDataView().getItems().toList();
        confirm(
                getTranslation("messages.resendAll", all.size()),
                getTranslation("messages.resendHelp"),
                () ->
                        inBackground(
                                () -> operator.messages().resendAll(all),
                                getTranslation("messages.resent", all.size())));
    }

    private void trace() {
        withChosen(
                grid,
                message -> {
                    showDetail(message);
                    String deliveries =
                            operator().messages().deliveries(message).stream()
                                    .map(this::describe)
                                    .collect(Collectors.joining("\n"));
                    detail.setText(
                            (deliveries.isEmpty() ? getTranslation("trace.none") : deliveries)
                                    + "\n\n"
                                    + detail.getText());
                });
    }

    private String describe(Delivery delivery) {
        return getTranslation(
                delivery.isDead()
                        ? "trace.dead"
                        : delivery.isConsumed() ? "trace.consumed" : "trace.waits",
                delivery.group(),
                delivery.retries());
    }

    /** Shows what a topic has, as other views ask for it. */
    @Override
    public void afterNavigation(AfterNavigationEvent event) {
        event.getLocation()
                .getQueryParameters()
                .getSingleParameter(TOPIC)
                .ifPresent(
                        name -> {
                            topic.setValue(name);
                            by.setValue(By.OLDEST);
                            attempt(this::find);
                        });
    }

    @Override
    public void refresh() {
        if (!topic.isEmpty() && !what.isEmpty()) {
            find();
        }
    }
}
