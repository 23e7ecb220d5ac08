package io.waystation.webapp.ui.monitoring;

import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Load;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.QueueLag;
import io.waystation.management.monitoring.metrics.History;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Rows;

import java.util.List;

/** The consumer groups with the highest lag. */
final class LaggingGroups extends DataGrid<LaggingGroups.Row> {
    private static final long serialVersionUID = 1;
    private static final int ROWS_MAX = 5;

    record Row(String group, Load load, long lagMs) {}

    private final Rows<Row> rows = new Rows<>(Row::group);

    LaggingGroups() {
        setId("lagging");
        setItems(rows);
        setAllRowsVisible(true);
        setSelectionMode(SelectionMode.NONE);
        whenEmpty("overview.noLag");
        link("groups.name", Row::group, Links::consumerGroup).setAutoWidth(false).setFlexGrow(4);
        total("groups.lag", row -> row.load.messages(), row -> row.load.isComplete());
        quantity("groups.lagTime", Row::lagMs, Formats::duration);
        quantity("groups.perSecond", row -> row.load.perSecond(), Formats::decimal);
    }

    static List<Row> load(Operator operator) {
        return operator.feature(History.class).groupLoads().top().entrySet().stream()
                .filter(group -> group.getValue().messages() > 0)
                .limit(ROWS_MAX)
                .map(group ->
                        new Row(group.getKey(), group.getValue(), lagMs(operator, group.getKey())))
                .toList();
    }

    /** One unreachable master makes the time unknown, but does not fail the whole overview. */
    private static long lagMs(Operator operator, String group) {
        try {
            return QueueLag.maxLagMs(
                    operator.feature(ConsumerGroups.class).lag(group), System.currentTimeMillis());
        } catch (ManagementException e) {
            return -1;
        }
    }

    void show(List<Row> groups) {
        rows.show(groups);
    }
}
