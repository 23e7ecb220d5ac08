package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.Route;

import io.waystation.management.cluster.settings.EffectiveSettings;
import io.waystation.management.cluster.settings.EffectiveSettings.Report;
import io.waystation.management.cluster.settings.EffectiveSettings.Row;
import io.waystation.management.service.Operator;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Rows;

import java.util.Comparator;

/** Shows the settings of every scope, with the value in force and its origin. */
@Route(value = "configuration/effective", layout = MainLayout.class)
public final class EffectiveSettingsView extends LiveView<Report> {
    private static final long serialVersionUID = 1;

    private final Paragraph unknown = new Paragraph();
    private final Rows<Row> rows = new Rows<>(Row::toString);

    public EffectiveSettingsView() {
        super("configuration.effective");
        DataGrid<Row> grid = new DataGrid<>(rows);
        grid.setId("effective");
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.text("effective.scope", row -> getTranslation("effective.scope." + row.scope()));
        grid.text("configuration.key", Row::key).setPartNameGenerator(_ -> "code");
        grid.text("option.effective", row -> Formats.orNone(row.readable()))
                .setAutoWidth(false)
                .setWidth("14rem");
        grid.text("effective.appliesTo", row -> Formats.orNone(String.join(", ", row.appliesTo())))
                .setAutoWidth(false)
                .setWidth("9rem");
        grid.text("effective.origin", row -> ErrorMessages.translate(row.originText()));
        add(new Paragraph(getTranslation("effective.help")), unknown, grid);
    }

    @Override
    public Report fetch(Operator operator) {
        return operator.feature(EffectiveSettings.class).read();
    }

    @Override
    public void show(Report report) {
        unknown.setVisible(!report.unknown().isEmpty());
        unknown.setText(
                getTranslation(
                        "effective.unknown",
                        ErrorMessages.translate(Text.join("; ", report.unknown()))));
        rows.show(
                report.settings().stream().sorted(Comparator.comparing(Row::usesDefault)).toList());
    }
}
