package io.waystation.webapp.ui.lifecycle.upgrade;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.lifecycle.upgrade.Upgrade;
import io.waystation.management.lifecycle.upgrade.Upgrades;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;

import java.util.List;
import java.util.stream.Stream;

/** The dialog that previews and finalizes an upgrade. */
final class UpgradeForm {

    private UpgradeForm() {}

    static void open(ConsoleView view) {
        Upgrades upgrades = view.operator().feature(Upgrades.class);
        Upgrade upgrade = upgrades.status(List.of());
        Div preview =
                new Div(
                        new Paragraph(
                                view.getTranslation("upgrade.help", upgrade.supportedLevel())));
        preview.setId("preview");
        preview.addClassName("narrow");
        upgrade.blockers().stream()
                .map(ErrorMessages::translate)
                .map(Paragraph::new)
                .forEach(preview::add);
        TextField retired = new TextField(view.getTranslation("upgrade.retired"));
        retired.setVisible(!upgrade.nodes().stream().allMatch(Upgrade.Member::reachable));
        Runnable submit =
                () -> {
                    List<String> ignored =
                            Stream.of(retired.getValue().split(","))
                                    .map(String::strip)
                                    .filter(node -> !node.isEmpty())
                                    .toList();
                    view.inBackground(
                            () -> upgrades.finalizeUpgrade(ignored),
                            view.getTranslation("upgrade.done"));
                };
        new Form(view, view.getTranslation("button.finalize-upgrade"))
                .with(preview, retired)
                .destructive()
                .open("button.finalize-upgrade", submit);
    }
}
