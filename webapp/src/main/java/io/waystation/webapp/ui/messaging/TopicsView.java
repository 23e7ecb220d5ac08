package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.internal.call.DeletedObject;
import io.waystation.internal.call.TopicState;
import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.summary.Summaries;
import io.waystation.management.monitoring.metrics.History;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LongList;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

import java.util.function.Predicate;

/** Lists, creates, changes and deletes topics. */
@Route(value = "topics", layout = MainLayout.class)
public final class TopicsView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Rows<Topic> rows = new Rows<>(Topic::name);
    private final DataGrid<Topic> grid = new DataGrid<>(rows);
    private final VisibleFigures<Topic, Load> traffic =
            new VisibleFigures<>(
                    grid,
                    Topic::name,
                    Load.UNKNOWN,
                    (operator, names) -> operator.feature(Topics.class).loads(names));
    private final VisibleFigures<Topic, TopicState> states =
            new VisibleFigures<>(
                    grid,
                    Topic::name,
                    TopicState.UNKNOWN,
                    (operator, _) -> operator.feature(Summaries.class).ofAllTopics());
    private final Checkbox all = new Checkbox(getTranslation("topics.all"));

    public TopicsView() {
        super("topics.title");
        grid.setId("topics");
        grid.whenEmpty("topics.empty");
        grid.link("topics.name", Topic::name, Links::topic).setFlexGrow(3);
        // Automatic widths would be measured only once, and would clip a later, longer state.
        grid.badge("overview.state", this::badge)
                .setComparator(this::flow)
                .setAutoWidth(false)
                .setWidth("9.5rem");
        grid.total(
                "topics.messages",
                topic -> traffic.of(topic).messages(),
                topic -> traffic.of(topic).isComplete());
        grid.quantity("storage.bytes", topic -> states.of(topic).bytes(), Formats::bytes);
        grid.total(
                "topics.largestLag",
                topic -> states.of(topic).largestLag(),
                topic -> states.of(topic).isComplete());
        grid.quantity("topics.perSecond", topic -> traffic.of(topic).perSecond(), Formats::decimal);
        grid.text(
                        "topics.readAndWriteQueues",
                        topic -> topic.readQueues() + " / " + topic.writeQueues())
                .setComparator(Topic::readQueues);
        grid.text("topics.readable", topic -> yesOrNo(topic.readable()));

        LongList.configure(grid, rows);
        all.addValueChangeListener(event -> attempt(this::refresh));
        addToBar(all);
        DeletedDialog.addTo(this, DeletedObject.Kind.TOPIC);
        action(
                        Topics.CREATE_TOPIC,
                        "create-topic",
                        () -> new TopicForm(this).create(name -> rows.find(name).isPresent()))
                .addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        Predicate<Topic> isUserTopic = topic -> Topic.isUserTopic(topic.name());
        new RowActions<Topic>(this)
                .add(
                        Topics.CHANGE_TOPIC,
                        "change-topic",
                        isUserTopic,
                        topic -> new TopicForm(this).edit(topic))
                .add(
                        Topics.DELETE_TOPIC,
                        "delete-topic",
                        isUserTopic,
                        topic -> TopicForm.delete(this, topic.name(), this::refresh))
                .appendTo(grid, rows);
        add(new PartialFiguresNotice(this), grid);
    }

    private TopicFlow flow(Topic topic) {
        return TopicFlow.of(topic, states.of(topic), traffic.of(topic));
    }

    private Span badge(Topic topic) {
        TopicFlow flow = flow(topic);
        return flow.status.badge(
                getTranslation(
                        topic.writeQueues() == 0 ? "topics.isDrained" : "topics.flow." + flow));
    }

    private String yesOrNo(boolean value) {
        return getTranslation(value ? "yes" : "no");
    }

    @Override
    public void refresh() {
        traffic.update(operator().feature(History.class).topicLoads().all());
        rows.show(operator().feature(Topics.class).list(all.getValue()));
    }
}
