package io.waystation.webapp.ui.recovery.site;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.UnorderedList;

import io.waystation.management.recovery.site.SiteDifference;
import io.waystation.management.recovery.site.SiteDifference.Kind;
import io.waystation.webapp.ui.Panel;

import java.util.List;

/** Lists what differs between the sites. It is hidden while nothing is known to differ. */
final class DifferencesPanel extends Div {
    private static final long serialVersionUID = 1;

    private final UnorderedList list = new UnorderedList();
    private final Button confirmCa;

    DifferencesPanel(Button confirmCa) {
        this.confirmCa = confirmCa;
        setId("differences");
        setWidthFull();
        setVisible(false);
        add(new Panel(getTranslation("resilience.site.DIFFERS"), new Div(list, confirmCa)));
    }

    void show(List<SiteDifference> differences, boolean mayConfirm) {
        list.removeAll();
        differences.stream()
                .filter(each -> each.kind() != Kind.SITE_NOT_COMPARED)
                .map(each ->
                        getTranslation(
                                "resilience.finding." + each.kind(), "", each.subject().toString()))
                .forEach(text -> list.add(new ListItem(text)));
        confirmCa.setVisible(
                mayConfirm
                        && differences.stream()
                                .anyMatch(each -> each.kind() == Kind.SITE_CA_REPLACED));
        setVisible(list.getComponentCount() > 0);
    }
}
