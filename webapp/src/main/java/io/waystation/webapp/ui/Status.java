package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.cluster.Node;
import io.waystation.management.core.connect.Replica;
import io.waystation.management.monitoring.alert.ClusterAlarm;
import io.waystation.management.recovery.site.Sites;

import java.util.Locale;

/** The status colours of the console. */
public enum Status {
    OK,
    INFO,
    WARNING,
    ERROR,
    NEUTRAL;

    /** Creates a label in this colour. */
    public Span badge(String text) {
        Span badge = new Span(text);
        apply(badge);
        return badge;
    }

    /** Styles a component as a badge of this colour, replacing its class names. */
    public void apply(Component component) {
        component.setClassName("status " + className());
    }

    /** Returns the CSS class that sets the property {@code --tone} to this colour. */
    public String className() {
        return "status-" + name().toLowerCase(Locale.ROOT);
    }

    public static Status of(Sites.Link link) {
        return switch (link.state()) {
            case "mirroring" ->
                    !link.detail().isEmpty() ? WARNING : link.lagBytes() < 0 ? NEUTRAL : OK;
            case "seeding", "unlinked" -> WARNING;
            default -> ERROR;
        };
    }

    public static Status of(ClusterAlarm alarm) {
        if (alarm.state() != ClusterAlarm.State.NEW) {
            return NEUTRAL;
        }
        return alarm.severity().isFault() ? ERROR : WARNING;
    }

    public static Status of(Node.State state) {
        return switch (state) {
            case UP -> OK;
            case SILENT -> ERROR;
        };
    }

    public static Status of(Replica replica) {
        return switch (replica.state()) {
            case MASTER -> INFO;
            case SLAVE -> replica.inSync() ? OK : WARNING;
            case LEARNER, IDLE -> WARNING;
            case STOPPING, STOPPED -> NEUTRAL;
            case SILENT -> ERROR;
        };
    }
}
