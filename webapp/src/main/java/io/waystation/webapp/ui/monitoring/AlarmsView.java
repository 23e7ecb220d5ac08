package io.waystation.webapp.ui.monitoring;

import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.Route;

import io.waystation.management.Role;
import io.waystation.management.monitoring.alert.AlarmActions;
import io.waystation.management.monitoring.alert.Alarms;
import io.waystation.management.monitoring.alert.ClusterAlarm;
import io.waystation.management.monitoring.alert.Silence;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

import java.util.List;

/** All active alarms, also the silenced ones, and the silences in force. */
@Route(value = Links.ALARMS, layout = MainLayout.class)
public final class AlarmsView extends LiveView<AlarmsView.Data> {
    private static final long serialVersionUID = 1;

    /** The content of the page. */
    public record Data(List<ClusterAlarm> alarms, boolean isClear, List<Silence> silences) {}

    private final AlarmList alarms = new AlarmList(this);
    private final Paragraph none = new Paragraph();
    private final Rows<Silence> silences = new Rows<>(Silence::id);

    public AlarmsView() {
        super("alarms.title");
        AlarmForms forms = new AlarmForms(this);
        action(AlarmActions.SILENCE_ALARM, "add-silence", () -> forms.silence("", List.of()));
        add(none, alarms);
        if (CurrentUser.operatorOrNull() != null && operator().has(Role.VIEWER)) {
            add(new H3(getTranslation("alarm.silences")), grid(forms));
        }
    }

    private DataGrid<Silence> grid(AlarmForms forms) {
        DataGrid<Silence> grid = new DataGrid<>(silences);
        grid.setId("silences");
        grid.setAllRowsVisible(true);
        grid.text("alarm.name", silence -> forms.title(silence.name()));
        grid.text(
                "alarm.place",
                silence ->
                        silence.of().isEmpty() ? getTranslation("alarm.everywhere") : silence.of());
        grid.time("alarm.until", Silence::untilMs);
        grid.text("alarm.user", Silence::user);
        grid.text("alarm.comment", Silence::comment);
        grid.whenEmpty("alarm.noSilences");
        new RowActions<Silence>(this)
                .add(AlarmActions.SILENCE_ALARM, "end-silence", this::end)
                .appendTo(grid, silences);
        return grid;
    }

    private void end(Silence silence) {
        operator().feature(AlarmActions.class).unsilence(silence.id());
        refresh();
    }

    @Override
    public Data fetch(Operator operator) {
        return new Data(
                operator.feature(Alarms.class).summary(),
                operator.feature(Alarms.class).isClear(),
                operator.has(Role.VIEWER)
                        ? operator.feature(AlarmActions.class).silences()
                        : List.of());
    }

    @Override
    public void show(Data data) {
        none.setVisible(data.alarms.isEmpty());
        none.setText(getTranslation(data.isClear ? "layout.alarms" : "liveness.alarmsUnknown", 0));
        alarms.show(data.alarms);
        silences.show(data.silences);
    }
}
