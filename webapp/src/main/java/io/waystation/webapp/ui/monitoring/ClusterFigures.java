package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.html.Span;

import io.waystation.management.core.connect.BrokerGroup;
import io.waystation.management.core.connect.ClusterStatus;
import io.waystation.management.lifecycle.resilience.ClusterHealth;
import io.waystation.management.monitoring.metrics.JmsLoad;
import io.waystation.management.monitoring.metrics.JmsSample;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Status;

import java.util.List;

/** The overview's rows of figures: health and traffic, and the totals of JMS if it is in use. */
final class ClusterFigures {

    final Figures cluster = new Figures();
    final Figures jms = new Figures();

    private final Span health = cluster.figure("health", "overview.health");
    private final Span nodesUp = cluster.figure("node-count", "overview.nodesUp");
    private final Span groupsUp = cluster.figure("group-count", "overview.groupsUp");
    private final Span in = cluster.figure("in", "overview.in");
    private final Span out = cluster.figure("out", "overview.out");
    private final Span stored = cluster.figure("stored", "overview.total");
    private final Span jmsIn = jms.figure("jms-in", "overview.jmsIn");
    private final Span jmsOut = jms.figure("jms-out", "overview.jmsOut");
    private final Span jmsDepth = jms.figure("jms-stored", "overview.jmsDepth");

    ClusterFigures() {
        jms.setVisible(false);
    }

    /** Replaces the cluster's figures with placeholders, so that none outlives a failed refresh. */
    void clear() {
        showState(ClusterHealth.State.UNKNOWN);
        List.of(nodesUp, groupsUp, in, out, stored).forEach(figure -> figure.setText(Formats.NONE));
    }

    void showTraffic(ClusterStatus status, List<BrokerGroup> groups) {
        in.setText(Formats.rate(status.inPerSecond()));
        out.setText(Formats.rate(status.outPerSecond()));
        stored.setText(Formats.number(status.messages(groups)));
    }

    void showHealth(ClusterHealth observed, ClusterHealth.State state) {
        nodesUp.setText(observed.nodesUp() + "/" + observed.nodes());
        groupsUp.setText(observed.groupsUp() + "/" + observed.groups());
        showState(state);
    }

    void showJms(JmsSample sample) {
        jms.setVisible(sample.state() != JmsSample.State.UNUSED);
        // Beside JMS, the plain labels would be read as totals.
        String suffix = jms.isVisible() ? ".rocketMq" : "";
        cluster.relabel(in, "overview.in" + suffix);
        cluster.relabel(out, "overview.out" + suffix);
        cluster.relabel(stored, "overview.total" + suffix);
        jmsIn.setText(Formats.rate(sample.rate(JmsLoad::inPerSecond)));
        jmsOut.setText(Formats.rate(sample.rate(JmsLoad::outPerSecond)));
        jmsDepth.setText(Formats.number(sample.depth()));
    }

    private void showState(ClusterHealth.State state) {
        Status status =
                switch (state) {
                    case UNKNOWN, RUNNING -> Status.NEUTRAL;
                    case CRITICAL -> Status.ERROR;
                    case DEGRADED, CLOSED, AT_RISK -> Status.WARNING;
                    case ONE_NODE, ONE_ZONE, HEALTHY -> Status.OK;
                };
        health.setText(health.getTranslation("overview.health." + state));
        status.apply(health);
    }
}
