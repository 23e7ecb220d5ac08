package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;

import io.waystation.internal.call.TopicState;
import io.waystation.internal.call.TopicSummary;
import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;

/**
 * The figures at the top of a topic's page, and why sends fail. Callers must hold the session lock.
 */
final class TopicFigures extends Div {
    private static final long serialVersionUID = 1;

    private final Div problems = new Div();
    private final Div refusedSends = new Div();
    private final Div repeats = new Div();
    private final Figures figures = new Figures();
    private final Span flow = figures.figure("flow", "topics.sends");
    private final Span rate = figures.figure("rate", "overview.in");
    private final Span messages = figures.figure("message-count", "topics.messages");
    private final Span bytes = figures.figure("bytes", "storage.bytes");
    private final Span scheduled = figures.figure("scheduled-count", "topics.scheduled");
    private final Span half = figures.figure("half-count", "topics.half");

    private final Span newest = figures.figure("newest", "topics.lastMessage");

    TopicFigures() {
        setWidthFull();
        problems.setId("refusals");
        problems.addClassName("problem");
        repeats.setId("repeats");
        refusedSends.setId("refused-sends");
        add(problems, figures, refusedSends, repeats);
    }

    /** Shows the figures. A reached quota is left to its alarm, if the page has that. */
    void show(Topic topic, TopicSummary summary, Load load, long newestMs, boolean hasQuotaAlarm) {
        TopicSummary.RefusedSends refused = summary.refusedSends();
        TopicFlow state =
                TopicFlow.of(
                        topic,
                        new TopicState(
                                summary.bytes(),
                                -1,
                                summary.problems().isEmpty(),
                                !summary.refusals().isEmpty(),
                                refused.lastAtMs()),
                        load);
        refusedSends.setVisible(refused.count() > 0);
        refusedSends.setText(
                getTranslation(
                        state == TopicFlow.REFUSED ? "topics.refusedCount" : "topics.refusedSends",
                        (summary.problems().isEmpty() ? "" : "≥ ")
                                + Formats.number(refused.count()),
                        Formats.time(refused.lastAtMs()),
                        refused.lastReason()));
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
            if (hasQuotaAlarm && each.cause() == TopicSummary.Cause.QUOTA) {
                continue;
            }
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
}
