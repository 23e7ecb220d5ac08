package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.grid.GridVariant;

import io.waystation.internal.call.TopicSummary;
import io.waystation.management.Role;
import io.waystation.management.security.quota.QuotaStatus;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Rows;

import java.util.List;
import java.util.stream.Stream;

/** The limits of a topic or consumer group, each with the place where it is set. */
final class LimitsTable extends DataGrid<LimitsTable.Row> {
    private static final long serialVersionUID = 1;

    /**
     * One limit, in the user's language.
     *
     * @param url the page on which it is set; empty if the user cannot open one
     */
    record Row(String name, String value, String origin, String url) {}

    private final Rows<Row> rows = new Rows<>(row -> row.name + " " + row.origin);

    LimitsTable() {
        setId("limits");
        setItems(rows);
        setAllRowsVisible(true);
        setSelectionMode(SelectionMode.NONE);
        addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        text("limits.name", Row::name).setAutoWidth(false);
        text("jms.value", Row::value).setAutoWidth(false);
        rowLink("jms.source", Row::origin, Row::url).setAutoWidth(false);
    }

    Row of(TopicSummary.Limit limit) {
        String groups = String.join(", ", limit.brokerGroups());
        return new Row(
                getTranslation("retention." + limit.name()),
                limit.value().equals("unlimited") ? getTranslation("limits.none") : limit.value(),
                limit.policy().isEmpty()
                        ? getTranslation("limits.ofGroups", groups)
                        : getTranslation("limits.ofPolicy", limit.policy(), groups),
                ifVisible(Links.TOPIC_POLICIES));
    }

    /** Returns a limit that is a setting of the topic or consumer group itself. */
    Row own(String nameKey, String value) {
        return new Row(getTranslation(nameKey), value, getTranslation("limits.own"), "");
    }

    private Row of(QuotaStatus rate) {
        return new Row(
                getTranslation("limits.rate." + rate.kind()),
                getTranslation(
                        "limits.rate",
                        rate.messagesPerSecond(),
                        getTranslation("quotas.state." + rate.state())),
                getTranslation(
                        "limits.ofClient",
                        rate.name().isEmpty() ? getTranslation("limits.otherClient") : rate.name(),
                        rate.topic()),
                ifVisible("quotas"));
    }

    private static String ifVisible(String url) {
        return CurrentUser.operator().has(Role.VIEWER) ? url : "";
    }

    void show(List<Row> limits, List<QuotaStatus> rates) {
        rows.show(Stream.concat(limits.stream(), rates.stream().map(this::of)).toList());
    }
}
