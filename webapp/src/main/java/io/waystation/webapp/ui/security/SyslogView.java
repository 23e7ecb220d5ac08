package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.router.Route;

import io.waystation.management.security.syslog.AuditForwarding;
import io.waystation.management.security.syslog.ForwardingStatus;
import io.waystation.management.security.syslog.ForwardingStatus.Node;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Figures;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Status;

import java.util.List;

/** Shows the state of audit forwarding on each node, and configures the syslog receiver. */
@Route(value = "syslog", layout = MainLayout.class)
public final class SyslogView extends LiveView<ForwardingStatus> {

    private static final long serialVersionUID = 1;

    private final Figures figures = new Figures();
    private final Span receiver = figures.figure("syslog-receiver", "syslog.receiver");
    private final Span backlog = figures.figure("syslog-backlog", "syslog.backlog");
    private final DataGrid<Node> grid = new DataGrid<>();
    private transient List<Node> shown = List.of();

    public SyslogView() {
        super("syslog.title");
        action(AuditForwarding.CHANGE_SYSLOG, "configure-syslog", this::configure);
        grid.setId("syslog-nodes");
        grid.text("syslog.node", Node::node);
        grid.badge("syslog.state", this::badge);
        grid.number("syslog.backlog", Node::backlog);
        grid.text(
                "syslog.confirmed",
                node -> node.confirmedMs() == 0 ? Formats.NONE : Formats.time(node.confirmedMs()));
        grid.text("syslog.error", node -> ErrorMessages.translate(node.error()))
                .setAutoWidth(false)
                .setFlexGrow(4)
                .setTooltipGenerator(node -> ErrorMessages.translate(node.error()));
        grid.whenEmpty("syslog.none");
        add(new Paragraph(getTranslation("syslog.help")), figures, grid);
    }

    private Span badge(Node node) {
        Status status =
                switch (node.state()) {
                    case DELIVERING -> Status.OK;
                    case FAILING -> Status.ERROR;
                    case PAUSED -> Status.WARNING;
                    case STARTING, UNKNOWN -> Status.NEUTRAL;
                };
        return status.badge(getTranslation("syslog.state." + node.state()));
    }

    private void configure() {
        new SyslogForm(this, operator().feature(AuditForwarding.class).status().settings()).open();
    }

    @Override
    public ForwardingStatus fetch(Operator operator) {
        return operator.feature(AuditForwarding.class).status();
    }

    @Override
    public void show(ForwardingStatus status) {
        boolean isSet = !status.settings().host().isEmpty();
        receiver.setText(isSet ? status.settings().address() : Formats.NONE);
        backlog.setText(isSet ? Formats.number(status.backlog()) : Formats.NONE);
        if (!status.nodes().equals(shown)) {
            shown = status.nodes();
            grid.setItems(shown);
        }
    }
}
