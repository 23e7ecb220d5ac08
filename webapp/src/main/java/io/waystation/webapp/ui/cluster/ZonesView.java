package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.Route;

import io.waystation.management.cluster.Zone;
import io.waystation.management.cluster.Zones;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.ZoneTraffic;
import io.waystation.management.messaging.ZoneTraffic.Share;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Shows the zones with their nodes and client networks, and each topic's local-first setting and
 * zone-local traffic.
 */
@Route(value = "zones", layout = MainLayout.class)
public final class ZonesView extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Rows<Zone> zoneRows = new Rows<>(Zone::name);
    private final DataGrid<Zone> zones = new DataGrid<>(zoneRows);
    private final Rows<Topic> topicRows = new Rows<>(Topic::name);
    private final DataGrid<Topic> topics = new DataGrid<>(topicRows);
    private transient List<ZoneTraffic> traffic = List.of();

    public ZonesView() {
        super("zones.title");
        zones.setId("zones");
        zones.setAllRowsVisible(true);
        zones.addColumn(zone -> orNone(zone.name())).setHeader(getTranslation("nodes.zone"));
        zones.addColumn(zone -> list(zone.nodes())).setHeader(getTranslation("nodes.title"));
        zones.addColumn(zone -> list(zone.mastered())).setHeader(getTranslation("zones.mastered"));
        zones.addColumn(zone -> list(zone.networks())).setHeader(getTranslation("zones.networks"));
        addShares(zones, zone -> counted -> counted.zone().equalsIgnoreCase(zone.name()));
        autoSizeColumns(zones);
        topics.setId("topics");
        topics.addColumn(Topic::name).setHeader(getTranslation("topics.name")).setSortable(true);
        topics.addColumn(topic -> getTranslation(topic.localFirst() ? "yes" : "no"))
                .setHeader(getTranslation("zones.localFirst"))
                .setSortable(true);
        addShares(topics, topic -> counted -> counted.topic().equals(topic.name()));
        addToBar(button("refresh", this::refresh));
        new RowActions<Topic>(this)
                .add(Topics.CHANGE_LOCAL_FIRST, "local-first", this::preview)
                .appendTo(topics, topicRows);
        new RowActions<Zone>(this)
                .add(
                        Zones.CHANGE_NETWORKS,
                        "change-networks",
                        zone -> new NetworksForm(this, zone).open())
                .appendTo(zones, zoneRows);
        add(zones, new Paragraph(getTranslation("zones.help")), topics);
    }

    /** Adds columns for the share of a row's writes and reads that stayed within a zone. */
    private <T> void addShares(Grid<T> grid, Function<T, Predicate<ZoneTraffic>> rowFilter) {
        grid.addColumn(row -> share(rowFilter.apply(row), ZoneTraffic::written))
                .setHeader(getTranslation("zones.written"));
        grid.addColumn(row -> share(rowFilter.apply(row), ZoneTraffic::read))
                .setHeader(getTranslation("zones.read"));
    }

    /**
     * Formats the overall zone-local share, followed by the share of each zone if there are
     * several.
     */
    private String share(Predicate<ZoneTraffic> rowFilter, Function<ZoneTraffic, Share> direction) {
        Map<String, Share> byZone = new TreeMap<>();
        traffic.stream()
                .filter(rowFilter)
                .filter(counted -> direction.apply(counted).all() > 0)
                .forEach(counted ->
                        byZone.merge(counted.zone(), direction.apply(counted), Share::and));
        String all =
                byZone.values().stream().reduce(Share::and).map(ZonesView::percent).orElse("–");
        return byZone.size() < 2
                ? all
                : byZone.entrySet().stream()
                        .map(zone -> zone.getKey() + " " + percent(zone.getValue()))
                        .collect(Collectors.joining(", ", all + " (", ")"));
    }

    private static String percent(Share share) {
        return share.percent() + " %";
    }

    private static String orNone(String text) {
        return text.isEmpty() ? "–" : text;
    }

    private static String list(List<String> names) {
        return orNone(String.join(", ", names));
    }

    private void preview(Topic topic) {
        boolean isOn = !topic.localFirst();
        Div preview = new Div();
        preview.setId("preview");
        preview.addClassName("narrow");
        if (isOn) {
            operator()
                    .feature(Topics.class)
                    .previewLocalFirst()
                    .forEach(zone -> preview.add(new Paragraph(writes(zone))));
        }
        preview.add(new Paragraph(getTranslation(isOn ? "zones.reads" : "zones.everywhere")));
        new Form(this, getTranslation(isOn ? "zones.on" : "zones.off", topic.name()))
                .with(preview)
                .open(
                        "button.local-first",
                        () -> {
                            Topic _ =
                                    operator().feature(Topics.class).localFirst(topic.name(), isOn);
                        });
    }

    private String writes(Zone zone) {
        return zone.mastered().isEmpty()
                ? getTranslation("zones.writesToAll", zone.name())
                : getTranslation("zones.writes", zone.name(), list(zone.mastered()));
    }

    @Override
    public void refresh() {
        traffic = operator().feature(Topics.class).zoneTraffic();
        zoneRows.show(operator().feature(Zones.class).list());
        topicRows.show(operator().feature(Topics.class).list(false));
    }
}
