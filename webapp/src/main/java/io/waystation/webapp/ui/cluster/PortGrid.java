package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.html.Span;

import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Status;

/** The ports of protocol plugins on all nodes. */
final class PortGrid extends DataGrid<NodePort> {
    private static final long serialVersionUID = 1;

    PortGrid() {
        setId("protocol-ports");
        setAllRowsVisible(true);
        link("nodes.node", NodePort::node, Links::node);
        text("ports.protocol", port -> Formats.orNone(port.protocol()));
        badge("plugins.state", this::state);
        text("nodes.address", port -> Formats.orNone(port.address()));
        number("ports.connections", port -> (long) port.connections());
    }

    private Span state(NodePort port) {
        Status status =
                switch (port.state()) {
                    case LISTENING -> Status.OK;
                    case STARTING -> Status.INFO;
                    case DISABLED, NONE -> Status.NEUTRAL;
                    case UNKNOWN -> Status.WARNING;
                    case ISOLATED, FAILED -> Status.ERROR;
                };
        return status.badge(getTranslation("ports.state." + port.state()));
    }
}
