package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.function.ValueProvider;
import com.vaadin.flow.router.AfterNavigationEvent;
import com.vaadin.flow.router.AfterNavigationObserver;
import com.vaadin.flow.router.Location;
import com.vaadin.flow.router.Route;

import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.messaging.FoundMessage;
import io.waystation.management.messaging.MessageDraft;
import io.waystation.management.messaging.Messages;
import io.waystation.management.messaging.browse.BulkResend;
import io.waystation.management.messaging.browse.MessageBrowser;
import io.waystation.management.messaging.browse.MessagePage;
import io.waystation.management.messaging.browse.MessageSummary;
import io.waystation.management.messaging.trace.Traces;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.Ticker;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The message browser: searches, traces, tails, exports and resends a topic's messages, and pages
 * through JMS queues. Its URL has the criteria of the last search.
 */
@Route(value = "messages", layout = MainLayout.class)
public final class MessagesView extends ConsoleView implements AfterNavigationObserver {
    private static final long serialVersionUID = 1;
    private static final int PAGE_SIZE = 50;

    /**
     * A page's start cursor, and the messages that were scanned and unreadable in the preceding
     * pages.
     */
    private record Position(String cursor, long scanned, long unreadable) {}

    private final MessageSearchForm form =
            new MessageSearchForm(this, this::search, this::traceSearched);
    private final Rows<MessageSummary> rows = new Rows<>(MessageSummary::position);
    private final Grid<MessageSummary> grid = new Grid<>(rows);
    private final MessagePane pane = new MessagePane();
    private final Checkbox live = new Checkbox(getTranslation("messages.live"));
    private final Anchor export = new Anchor();
    private final Span status = new Span();
    private final Button previous = button("previous-page", () -> showPage(this.pageIndex - 1));
    private final Button next = button("next-page", () -> showPage(this.pageIndex + 1));
    private final Div results = new Div(grid, pane);
    private final Div pager = new Div();
    private final transient JmsResults jms = new JmsResults(this);
    private final Button send;
    private final Button resendAll;
    private final transient DeadLetterActions deadLetters;
    private final transient List<Position> positions = new ArrayList<>();
    private @Nullable TraceDialog trace;
    private int pageIndex;
    private String topic = "";

    /**
     * The topic scan whose results are displayed, or null if the results come from a lookup by key
     * or message id.
     */
    private transient volatile MessageBrowser.@Nullable Selection selection;

    private volatile boolean isTailing;

    public MessagesView() {
        super("messages.title");
        live.setId("live");
        live.addValueChangeListener(event -> setTailing(event.getValue()));
        export.setId("export-json");
        export.setText(getTranslation("button.export-json"));
        status.setId("page-status");
        addToBar(live, export);
        send = action(Messages.SEND_MESSAGE, "send-message", this::send);
        resendAll = action(Messages.RESEND_MESSAGE, "resend-all", this::resendAll);
        deadLetters = new DeadLetterActions(this, grid, this::shownDeadLetters);
        configureGrid();
        results.addClassName("results");
        pager.add(status, sortNotice(), previous, next);
        pager.addClassName("pager");
        add(new PartialFiguresNotice(this), form);
        clear();
        Ticker.whileAttached(this, this::tail);
    }

    private Span sortNotice() {
        Span notice = Status.INFO.badge(getTranslation("messages.sortedPage"));
        notice.setVisible(false);
        grid.addSortListener(event -> notice.setVisible(!event.getSortOrder().isEmpty()));
        return notice;
    }

    private void configureGrid() {
        grid.setId("messages");
        grid.addComponentColumn(row ->
                        row.resent()
                                ? Status.OK.badge(getTranslation("messages.isResent"))
                                : Status.WARNING.badge(getTranslation("messages.isPending")))
                .setKey("state")
                .setComparator(MessageSummary::resent)
                .setWidth("7rem")
                .setHeader(getTranslation("overview.state"))
                .setFlexGrow(0);
        column("messages.stored", row -> Formats.preciseTime(row.storedAtMs()), "11.5rem")
                .setComparator(MessageSummary::storedAtMs);
        List<Grid.Column<MessageSummary>> details =
                List.of(
                        column(
                                "groups.queue",
                                row -> row.brokerGroup() + "/" + row.queue(),
                                "6rem"),
                        column("messages.offset", row -> Formats.number(row.offset()), "6rem")
                                .setComparator(MessageSummary::offset));
        List<Grid.Column<MessageSummary>> labels =
                List.of(
                        column("messages.tag", MessageSummary::tag, "5rem"),
                        column("messages.keys", row -> String.join(" ", row.keys()), "7rem"));
        column(
                        "messages.body",
                        row ->
                                row.isBodyWithheld()
                                        ? getTranslation("roles.bodyWithheld")
                                        : row.preview(),
                        "10rem")
                .setFlexGrow(1)
                .setPartNameGenerator(row -> "code");
        deadLetters
                .addTo(
                        new RowActions<MessageSummary>(this)
                                .add(Messages.SEE_MESSAGES, "trace-message", this::trace),
                        row -> resend(load(row)))
                .appendTo(grid, rows);
        grid.addSelectionListener(event -> {
            pane.setVisible(false);
            // The pane shows these, and the bodies need their room. Dead letters have more columns.
            boolean isWide = event.getAllSelectedItems().isEmpty();
            boolean hasState = grid.getColumnByKey("state").isVisible();
            details.forEach(column -> column.setVisible(isWide));
            labels.forEach(column -> column.setVisible(isWide || !hasState));
            event.getFirstSelectedItem().ifPresent(row -> attempt(() -> pane.show(load(row))));
        });
    }

    private Grid.Column<MessageSummary> column(
            String headerKey, ValueProvider<MessageSummary, String> value, String width) {
        return grid.addColumn(value)
                .setComparator(DataGrid.naturalOrder(value))
                .setHeader(getTranslation(headerKey))
                .setWidth(width)
                .setFlexGrow(0)
                .setResizable(true);
    }

    private void trace(MessageSummary row) {
        openTrace(topic, row.id(), "");
    }

    private void traceSearched() {
        if (form.validate()) {
            boolean isKey = form.mode() == MessageSearchForm.Mode.KEY;
            openTrace(form.topic(), isKey ? "" : form.text(), isKey ? form.text() : "");
        }
    }

    private void openTrace(String name, String id, String key) {
        trace = new TraceDialog(this, () -> operator().feature(Traces.class).trace(name, id, key));
        trace.open();
    }

    private FoundMessage load(MessageSummary row) {
        return operator()
                .feature(MessageBrowser.class)
                .message(topic, row.brokerGroup(), row.queue(), row.offset());
    }

    private void clear() {
        selection = null;
        grid.deselectAll();
        rows.show(List.of());
        status.setText("");
        export.setVisible(false);
        Stream.of(previous, next).forEach(button -> button.setEnabled(false));
        resendAll.setVisible(false);
        boolean isJms = JmsResults.isSource(topic);
        // Only one of the two is attached, because their parts have the same ids.
        remove(
                getChildren()
                        .filter(child ->
                                child.hasClassName("results") || child.hasClassName("pager"))
                        .toList());
        add(isJms ? jms.results : results, isJms ? jms.pager : pager);
        live.setVisible(!isJms);
        send.setVisible(!isJms && may(Messages.SEND_MESSAGE));
        deadLetters.show(topic, !form.isScan() || form.isFiltered());
        boolean hasDeadLetters = ConsumerGroup.ofDeadLetters(topic).isPresent();
        grid.getColumnByKey("state").setVisible(hasDeadLetters);
        resendAll.setText(
                getTranslation(hasDeadLetters ? "button.resend-to-all" : "button.resend-all"));
        grid.setEmptyStateText(
                getTranslation(
                        topic.isEmpty()
                                ? "messages.chooseTopic"
                                : hasDeadLetters ? "messages.noDeadLetters" : "messages.none"));
    }

    private void search() {
        topic = form.topic();
        clear();
        if (!JmsResults.isSource(topic) && !form.validate()) {
            return;
        }
        UI.getCurrent()
                .getPage()
                .getHistory()
                .replaceState(null, new Location("messages", form.toUrl()));
        if (JmsResults.isSource(topic)) {
            jms.search(topic, form.selector());
            return;
        }
        if (form.mode() != MessageSearchForm.Mode.NEWEST) {
            live.setValue(false);
        }
        if (form.isScan()) {
            MessageBrowser browser = operator().feature(MessageBrowser.class);
            MessageBrowser.Selection found = browser.select(form.query());
            showFirstPage(found, browser.page(found.query(), found.cursor(), PAGE_SIZE));
        } else {
            lookUp();
        }
        export.setVisible(true);
    }

    private void lookUp() {
        Messages messages = operator().feature(Messages.class);
        List<FoundMessage> found =
                form.mode() == MessageSearchForm.Mode.KEY
                        ? messages.byKey(topic, form.text())
                        : messages.byId(topic, form.text());
        rows.show(operator().feature(MessageBrowser.class).summarize(topic, found));
        status.setText(getTranslation("messages.lookedUp." + form.mode(), found.size()));
        export.setHref(new MessageExport(found::forEach));
    }

    private void showFirstPage(MessageBrowser.Selection found, MessagePage page) {
        MessageBrowser browser = operator().feature(MessageBrowser.class);
        selection = found;
        positions.clear();
        positions.add(new Position(found.cursor(), 0, 0));
        export.setHref(new MessageExport(sink -> browser.export(found, sink)));
        resendAll.setVisible(found.messages() > 0 && may(Messages.RESEND_MESSAGE));
        show(found, 0, page);
    }

    private void showPage(int index) {
        MessageBrowser.Selection current = Objects.requireNonNull(selection);
        live.setValue(false);
        grid.deselectAll();
        show(
                current,
                index,
                operator()
                        .feature(MessageBrowser.class)
                        .page(current.query(), positions.get(index).cursor, PAGE_SIZE));
        grid.scrollToStart();
    }

    private void show(MessageBrowser.Selection current, int index, MessagePage page) {
        long before = positions.get(index).scanned;
        long end = before + page.scanned();
        long unreadable = positions.get(index).unreadable + page.unreadable();
        pageIndex = index;
        positions.subList(index + 1, positions.size()).clear();
        positions.add(new Position(page.next(), end, unreadable));
        rows.show(page.messages());
        previous.setEnabled(index > 0);
        next.setEnabled(!page.next().isEmpty());
        String key =
                !current.query().filtersContent()
                        ? "messages.page"
                        : next.isEnabled() ? "messages.searchedSome" : "messages.searched";
        status.setText(
                page.scanned() == 0
                        ? ""
                        : getTranslation(
                                        key,
                                        before + 1,
                                        end,
                                        current.messages(),
                                        page.messages().size())
                                + (unreadable == 0
                                        ? ""
                                        : " " + getTranslation("messages.unsearched", unreadable)));
    }

    /** Returns the pending dead letters that the search has found, on all its pages. */
    private List<String> shownDeadLetters() {
        MessageBrowser.Selection current = selection;
        return current == null
                ? rows.getItems().stream()
                        .filter(row -> !row.resent())
                        .map(MessageSummary::position)
                        .toList()
                : operator().feature(MessageBrowser.class).pendingMatches(current);
    }

    private void setTailing(boolean on) {
        isTailing = on;
        if (on) {
            form.followNewest();
            attempt(this::search);
        }
    }

    private void tail(UI ui, Operator operator) {
        MessageBrowser.Selection current = selection;
        if (!isTailing || current == null) {
            return;
        }
        try {
            MessageBrowser.Selection latest =
                    operator.feature(MessageBrowser.class).select(current.query());
            if (!latest.equals(current)) {
                MessagePage page =
                        operator.feature(MessageBrowser.class)
                                .page(latest.query(), latest.cursor(), PAGE_SIZE);
                Future<?> _ =
                        ui.access(() -> {
                            if (isTailing && current.equals(selection)) {
                                showFirstPage(latest, page);
                            }
                        });
            }
        } catch (ManagementException e) {
            Future<?> _ = ui.access(() -> status.setText(ErrorMessages.text(this, e)));
        }
    }

    private void send() {
        new MessageForm(this, new MessageDraft(form.topic(), "", List.of(), Map.of(), ""), "")
                .open(
                        getTranslation("button.send-message"),
                        operator().feature(Messages.class)::send);
    }

    private void resend(FoundMessage message) {
        MessageDraft copy = MessageDraft.copyOf(message);
        MessageForm editor =
                message.isText()
                        ? new MessageForm(this, copy, message.body())
                        : new MessageForm(this, copy, "").withoutBody();
        editor.open(
                getTranslation(
                        ConsumerGroup.ofDeadLetters(topic).isPresent()
                                ? "messages.resendUnmarked"
                                : "messages.resend"),
                edited -> operator().feature(Messages.class).resend(message, edited));
    }

    private void resendAll() {
        MessageBrowser.Selection current = Objects.requireNonNull(selection);
        BulkResend resend = operator().feature(BulkResend.class);
        Optional<String> group = ConsumerGroup.ofDeadLetters(topic);
        if (group.isEmpty() || !current.query().selectsAll()) {
            confirmResend(
                    current.query().filtersContent()
                            ? "messages.resendMatches"
                            : "messages.resendAll",
                    group.isEmpty() ? "messages.resendHelp" : "messages.resendFilteredHelp",
                    current.messages(),
                    progress -> resend.resendAll(current, progress));
        } else {
            confirmResend(
                    "messages.resendPending",
                    "messages.resendPendingHelp",
                    resend.countDeadLetters(group.get()).pending(),
                    progress -> resend.resendDeadLetters(group.get(), progress));
        }
    }

    private void confirmResend(
            String questionKey, String helpKey, long total, Consumer<BulkResend.Progress> resend) {
        if (total == 0) {
            showInfo(getTranslation("messages.nothingPending"));
        } else {
            confirm(
                    "resend-message",
                    getTranslation(questionKey, total),
                    getTranslation(helpKey),
                    () -> new ResendDialog(ResendDialog.Kind.RESEND, total).run(this, resend));
        }
    }

    @Override
    public void afterNavigation(AfterNavigationEvent event) {
        attempt(() -> {
            form.restore(operator(), event.getLocation().getQueryParameters());
            refresh();
        });
    }

    @Override
    public void refresh() {
        if (trace != null && trace.isOpened()) {
            trace.refresh();
        }
        if (!form.topic().isEmpty()) {
            search();
        }
    }
}
