package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.summary.TopicSummary;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Status;

/**
 * The figures at the top of a topic's page, and why sends fail. Callers must hold the session lock.
 */
final class TopicFigures extends Div {
    private static final long serialVersionUID = 1;

    private final Div problems = new Div();
    private final Div repeats = new Div();
    private final Figures figures = new Figures();
    private final Span flow = figures.figure("flow", "topics.sends");
    private final Span rate = figures.figure("rate", "overview.in");
    private final Span messages = figures.figure("message-count", "topics.messages");
    private final Span bytes = figures.figure("bytes", "storage.bytes");
    private final Span scheduled = figures.figure("scheduled-count", "topics.scheduled");
    private final Span half = figures.figure("half-count", "topics.half");

    private final Span newest = figures.figure("newest", "topics.lastMessage");

    private enum Flow {
        REFUSED(Status.ERROR),
        CLOSED(Status.WARNING),
        UNKNOWN(Status.NEUTRAL),
        FLOWING(Status.OK),
        IDLE(Status.NEUTRAL);

        private final Status status;

        Flow(Status status) {
            this.status = status;
        }
    }

    TopicFigures() {
        setWidthFull();
        problems.setId("refusals");
        problems.addClassName("problem");
        repeats.setId("repeats");
        add(problems, figures, repeats);
    }

    void show(Topic topic, TopicSummary summary, Load load, long newestMs) {
        Flow state = flowOf(topic, summary, load);
        flow.setText(getTranslation("topics.flow." + state));
        state.status.apply(flow);
        rate.setText(Formats.rate(load.perSecond()));
        messages.setText(Formats.total(load.messages(), load.isComplete()));
        String bound = summary.isComplete() ? "" : "≥ ";
        bytes.setText(bound + Formats.bytes(summary.bytes()));
        scheduled.setText(bound + Formats.number(summary.scheduled()));
        half.setText(bound + Formats.number(summary.half()));
        repeats.setText(
                getTranslation("topics.repeats", bound + Formats.number(summary.repeats())));
        repeats.setVisible(summary.repeats() > 0 || topic.duplicateWindowSeconds() > 0);
        newest.setText(Formats.time(newestMs));
        problems.removeAll();
        for (TopicSummary.Refusal each : summary.refusals()) {
            problems.add(
                    new Div(
                            getTranslation(
                                    "topics.refused." + each.cause(),
                                    each.brokerGroup(),
                                    Formats.bytes(each.bytes()),
                                    Formats.bytes(each.quotaBytes()))));
        }
        summary.problems()
                .forEach(problem -> problems.add(new Div(ErrorMessages.translate(problem))));
        problems.setVisible(problems.getComponentCount() > 0);
    }

    private static Flow flowOf(Topic topic, TopicSummary summary, Load load) {
        if (!summary.refusals().isEmpty()) {
            return Flow.REFUSED;
        }
        if (!topic.writable() || topic.writeQueues() == 0) {
            return Flow.CLOSED;
        }
        if (!summary.problems().isEmpty() || load.perSecond() < 0) {
            return Flow.UNKNOWN;
        }
        return load.perSecond() > 0 ? Flow.FLOWING : Flow.IDLE;
    }
}
