package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.router.Route;

import io.waystation.management.Action;
import io.waystation.management.alert.Alarm;
import io.waystation.management.cluster.Node;
import io.waystation.management.connect.BrokerGroup;
import io.waystation.management.connect.ClusterStatus;
import io.waystation.management.connect.ClusterStatus.Group;
import io.waystation.management.retention.RetentionActions;
import io.waystation.management.retention.RetentionReport;
import io.waystation.management.service.Management;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The cluster as it is now; the node pushes what changes. */
@Route(value = "", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.MONITORING,
        order = 10,
        icon = VaadinIcon.DASHBOARD,
        title = "overview.title")
public final class OverviewView extends LiveView<OverviewView.Seen> {

    private static final long serialVersionUID = 1;

    /** The cluster, seen about one time. */
    record Seen(
            ClusterStatus status, List<Node> nodes, List<BrokerGroup> groups, List<Alarm> alarms) {}

    private final Span node = value("node");
    private final Span groups = value("group-count");
    private final Span in = value("in");
    private final Span out = value("out");
    private final Span stored = value("stored");
    private final AlarmList alarms = new AlarmList();
    private final ClusterPicture picture = new ClusterPicture();
    private final Grid<Group> grid = new Grid<>();

    public OverviewView() {
        super("overview.title");
        HorizontalLayout figures =
                new HorizontalLayout(
                        figure("overview.node", node),
                        figure("overview.groups", groups),
                        figure("overview.in", in),
                        figure("overview.out", out),
                        figure("overview.total", stored));
        figures.setWidthFull();
        figures.addClassName("figures");
        configureGrid();
        widen(grid);
        add(alarms, figures, picture, grid);
    }

    private static Span value(String id) {
        Span span = new Span("–");
        span.setId(id);
        span.addClassName("value");
        return span;
    }

    private Div figure(String key, Span value) {
        Span label = new Span(getTranslation(key));
        label.addClassName("label");
        Div figure = new Div(label, value);
        figure.addClassName("figure");
        return figure;
    }

    private void configureGrid() {
        grid.setId("broker-groups");
        grid.addColumn(Group::name).setHeader(getTranslation("overview.group"));
        grid.addColumn(Group::cluster).setHeader(getTranslation("overview.cluster"));
        grid.addColumn(group -> group.replicas().getOrDefault(0L, "–"))
                .setHeader(getTranslation("overview.master"));
        grid.addColumn(OverviewView::slaves).setHeader(getTranslation("overview.slaves"));
        grid.addColumn(
                        group ->
                                getTranslation(
                                        group.answers() ? "overview.answers" : "overview.silent"))
                .setHeader(getTranslation("overview.state"));
        grid.addColumn(group -> rate(group.inPerSecond())).setHeader(getTranslation("overview.in"));
        grid.addColumn(group -> rate(group.outPerSecond()))
                .setHeader(getTranslation("overview.out"));
        grid.addColumn(Group::total).setHeader(getTranslation("overview.total"));
        grid.addColumn(group -> rate(group.diskPercent()) + " %")
                .setHeader(getTranslation("overview.disk"));
    }

    private Optional<Button> remedy(Alarm alarm) {
        String group = alarm.of().split("@", 2)[0];
        return switch (alarm.kind()) {
            case DISK_PRESSURE ->
                    offer(
                            RetentionActions.RELEASE_SPACE,
                            "release-space",
                            () -> releaseSpace(group));
            case RETENTION_PAUSED ->
                    offer(
                            RetentionActions.RESUME_RETENTION,
                            "resume-retention",
                            () -> resumeRetention(group));
            default -> Optional.empty();
        };
    }

    private Optional<Button> offer(Action action, String id, Runnable pressed) {
        return operator().may(action) ? Optional.of(button(id, pressed)) : Optional.empty();
    }

    private void releaseSpace(String group) {
        RetentionActions retention = operator().retention();
        RetentionReport preview = retention.status(group);
        confirm(
                getTranslation("retention.release", group),
                getTranslation(
                        "retention.release.effect",
                        preview.releaseBytes() >> 20,
                        preview.releaseUnread(),
                        preview.releaseBacklogs()),
                () ->
                        inBackground(
                                () -> retention.release(group, preview.releasePosition()),
                                getTranslation("retention.released")));
    }

    private void resumeRetention(String group) {
        RetentionActions retention = operator().retention();
        RetentionReport preview = retention.status(group);
        confirm(
                getTranslation("retention.resume", group),
                getTranslation(
                        "retention.resume.effect",
                        preview.resumeUnread(),
                        preview.resumeBacklogs()),
                () ->
                        inBackground(
                                () -> retention.resume(group),
                                getTranslation("retention.resumed")));
    }

    private static String slaves(Group group) {
        return group.replicas().entrySet().stream()
                .filter(replica -> replica.getKey() != 0)
                .map(replica -> replica.getValue())
                .collect(Collectors.joining(", "));
    }

    private static String rate(double perSecond) {
        return String.format(Locale.ROOT, "%.1f", perSecond);
    }

    @Override
    public Seen look(Operator operator) {
        return new Seen(
                operator.status(),
                operator.nodes().list(),
                operator.brokerGroups().list(),
                operator.alarms().list());
    }

    @Override
    public void show(Seen seen) {
        ClusterStatus status = seen.status();
        alarms.show(seen.alarms(), this::remedy);
        picture.show(seen.nodes(), seen.groups());
        Management management = CurrentUser.management();
        node.setText(management.nodeId() + " · " + management.zone());
        groups.setText(Integer.toString(status.groups().size()));
        in.setText(rate(status.inPerSecond()) + " /s");
        out.setText(rate(status.outPerSecond()) + " /s");
        stored.setText(Long.toString(status.total()));
        grid.setItems(status.groups());
    }
}
