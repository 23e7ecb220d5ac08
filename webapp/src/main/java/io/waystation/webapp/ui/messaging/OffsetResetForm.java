package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.OffsetMove;
import io.waystation.management.messaging.QueueProgress;
import io.waystation.management.messaging.ResetTarget;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.component.TimeField;

import java.time.LocalDateTime;
import java.util.List;
import java.util.stream.Stream;

/** Resets a consumer group's offsets in two steps: choose the target, then confirm the preview. */
final class OffsetResetForm {
    private static final int ROWS_WITHOUT_SCROLLING = 8;

    /** The target that only a single queue has. */
    private static final String OFFSET = "OFFSET";

    private final ConsoleView view;
    private final String group;
    private final TopicPicker topic = new TopicPicker("reset-topic");
    private final Select<String> kind = new Select<>();
    private final TextField offset = new TextField();
    private final TimeField time = new TimeField("reset-time", "groups.time");

    /** The only queue to reset, as {@code brokerGroup/queueId}; empty for all of the topic. */
    private String queue = "";

    OffsetResetForm(ConsoleView view, String group) {
        this.view = view;
        this.group = group;
    }

    void open() {
        topic.load(view.operator());
        view.operator().feature(ConsumerGroups.class).progress(group).stream()
                .map(QueueProgress::topic)
                .filter(Topic::isUserTopic)
                .findFirst()
                .ifPresent(topic::setValue);
        show(view.getTranslation("button.reset-offsets"));
    }

    /** Opens the form for one queue. */
    void open(QueueProgress only) {
        queue = only.brokerGroup() + "/" + only.queue();
        topic.setValue(only.topic());
        topic.setReadOnly(true);
        show(view.getTranslation("groups.resetQueue", queue));
    }

    private void show(String title) {
        time.setValue(LocalDateTime.now(Formats.zone()).withNano(0));
        kind.setId("reset-kind");
        kind.setLabel(view.getTranslation("groups.to"));
        offset.setId("reset-offset");
        offset.setLabel(view.getTranslation("groups.to.OFFSET"));
        kind.setItems(
                Stream.concat(
                                Stream.of(ResetTarget.Kind.values()).map(Enum::name),
                                Stream.of(OFFSET).filter(_ -> !queue.isEmpty()))
                        .toList());
        kind.setItemLabelGenerator(target -> view.getTranslation("groups.to." + target));
        kind.addValueChangeListener(event -> {
            time.setVisible(event.getValue().equals(ResetTarget.Kind.TIME.name()));
            offset.setVisible(event.getValue().equals(OFFSET));
        });
        kind.setValue(ResetTarget.Kind.START.name());
        new Form(view, title)
                .with(topic, kind, time, offset)
                .check(
                        offset,
                        () ->
                                !offset.isVisible()
                                        || offset.getValue().strip().matches("[0-9]{1,18}"),
                        "groups.offsetFormat")
                .require(topic)
                .check(time, () -> !time.isVisible() || !time.isEmpty(), "field.time")
                .open("button.preview", this::preview);
    }

    private void preview() {
        ConsumerGroups groups = view.operator().feature(ConsumerGroups.class);
        List<OffsetMove> moves =
                offset.isVisible()
                        ? List.of(
                                groups.previewReset(
                                        group,
                                        topic.topic(),
                                        queue,
                                        Long.parseLong(offset.getValue().strip())))
                        : groups
                                .previewReset(
                                        group,
                                        topic.topic(),
                                        new ResetTarget(
                                                ResetTarget.Kind.valueOf(kind.getValue()),
                                                time.epochMs()))
                                .stream()
                                .filter(move ->
                                        queue.isEmpty()
                                                || queue.equals(
                                                        move.brokerGroup() + "/" + move.queue()))
                                .toList();
        String target =
                time.isVisible()
                        ? Formats.time(time.epochMs()) + " " + Formats.zone().getId()
                        : (view.getTranslation("groups.to." + kind.getValue())
                                + (offset.isVisible() ? " " + offset.getValue() : ""));
        Paragraph summary =
                new Paragraph(
                        view.getTranslation(
                                "groups.resetSummary",
                                topic.topic(),
                                target,
                                moves.stream().mapToLong(OffsetMove::skipped).sum(),
                                moves.stream().mapToLong(OffsetMove::replayed).sum()));
        summary.setId("reset-summary");
        new Form(view, view.getTranslation("groups.preview", group))
                .wide()
                .with(
                        summary,
                        grid(moves),
                        new Paragraph(view.getTranslation("groups.previewHelp")))
                .destructive()
                .open(
                        "button.reset-offsets",
                        () ->
                                groups.reset(
                                        group,
                                        moves,
                                        moves.stream().anyMatch(move -> move.skipped() > 0)));
    }

    private static Component grid(List<OffsetMove> moves) {
        DataGrid<OffsetMove> grid = new DataGrid<>();
        grid.setId("preview");
        grid.text("groups.queue", move -> move.brokerGroup() + "/" + move.queue());
        grid.number("groups.from", OffsetMove::from);
        grid.number("groups.to", OffsetMove::to);
        grid.number("groups.skipped", OffsetMove::skipped);
        grid.number("groups.replayed", OffsetMove::replayed);
        grid.setItems(moves);
        grid.setAllRowsVisible(moves.size() <= ROWS_WITHOUT_SCROLLING);
        return grid;
    }
}
