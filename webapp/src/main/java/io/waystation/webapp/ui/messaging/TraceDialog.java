package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.dialog.Dialog;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.select.Select;

import io.waystation.management.messaging.trace.MessageTrace;
import io.waystation.management.messaging.trace.TraceResult;
import io.waystation.webapp.ui.Clicks;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.RowFilter;

import java.util.List;
import java.util.function.Supplier;

/** Shows the trace of one message, or of one after another of the messages with a key. */
final class TraceDialog extends Dialog {
    private static final long serialVersionUID = 1;

    private final transient Supplier<TraceResult> search;
    private final Div gaps = new Div();
    private final Select<MessageTrace> choice = new Select<>();
    private final Paragraph none = new Paragraph(getTranslation("trace.notFound"));
    private final TracePane pane;

    /** Runs the search, and so throws what it throws. */
    TraceDialog(ConsoleView view, Supplier<TraceResult> search) {
        this.search = search;
        pane = new TracePane(view);
        setHeaderTitle(getTranslation("trace.title"));
        setWidth("76rem");
        gaps.setId("trace-gaps");
        none.setId("trace-none");
        configureChoice();
        add(gaps, none, choice, pane);
        getHeader().add(new RowFilter("dialog-filter", pane));
        Button close = new Button(getTranslation("button.close"), Clicks.once(this::close));
        close.setId("close-trace");
        getFooter().add(view.button("refresh-trace", this::refresh), close);
        refresh();
    }

    private void configureChoice() {
        choice.setId("trace-choice");
        choice.setWidth("32rem");
        choice.setItemLabelGenerator(trace ->
                Formats.preciseTime(trace.events().getFirst().atMs())
                        + " · "
                        + ConsoleView.abbreviate(trace.id()));
        choice.addValueChangeListener(event -> choice.getOptionalValue().ifPresent(pane::show));
    }

    /** Repeats the search, and keeps the chosen message if it is still found. */
    void refresh() {
        TraceResult result = search.get();
        gaps.removeAll();
        for (TraceResult.Gap gap : result.gaps()) {
            Div line =
                    new Div(
                            getTranslation(
                                    "trace.gap." + gap.kind(),
                                    ConsoleView.abbreviate(gap.subject())));
            line.addClassName("problem");
            gaps.add(line);
        }
        List<MessageTrace> traces = result.messages();
        String chosen = choice.getOptionalValue().map(MessageTrace::id).orElse("");
        none.setVisible(traces.isEmpty());
        pane.setVisible(!traces.isEmpty());
        choice.setVisible(traces.size() > 1);
        choice.setLabel(getTranslation("trace.choice", traces.size()));
        choice.setItems(traces);
        traces.stream()
                .filter(trace -> trace.id().equals(chosen))
                .findFirst()
                .or(() -> traces.stream().findFirst())
                .ifPresent(choice::setValue);
    }
}
