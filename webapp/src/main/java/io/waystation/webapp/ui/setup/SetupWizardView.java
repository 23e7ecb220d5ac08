package io.waystation.webapp.ui.setup;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.Key;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.radiobutton.RadioButtonGroup;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.ManagementException;
import io.waystation.management.setup.NodeChoice;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RestartScreen;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The setup wizard for this node. Fields start with the current values, so every step can be
 * skipped. If anything changed, the last step writes the settings and restarts the node.
 */
@Route(value = "guide", layout = MainLayout.class)
public final class SetupWizardView extends ConsoleView {

    private static final long serialVersionUID = 1;

    /** The replication strategies that allow a broker group to start with a single replica. */
    private static final List<String> STRATEGIES = List.of("single", "sync", "async");

    private final TextField name = new TextField(getTranslation("guide.name"));
    private final TextField zone = new TextField(getTranslation("nodes.zone"));
    private final TextField address = new TextField(getTranslation("nodes.address"));
    private final TextArea joinToken = new TextArea(getTranslation("guide.invitation"));
    private final RadioButtonGroup<String> strategy =
            new RadioButtonGroup<>(getTranslation("brokerGroups.strategy"));
    private final Pre changes = new Pre();
    private final SecurityProposal security = new SecurityProposal();
    private final List<List<Component>> steps =
            List.of(
                    List.of(name, zone),
                    List.of(address, joinToken),
                    List.of(strategy),
                    List.of(changes, security));

    private final H3 title = new H3();
    private final Paragraph help = new Paragraph();
    private final VerticalLayout fields = new VerticalLayout();
    private final Button next = button("next", this::next);
    private int step;

    /** The node's setup as last loaded, which is restored when a step is skipped. */
    private NodeChoice loaded = new NodeChoice("", "", "", "", "");

    public SetupWizardView() {
        super("guide.title");
        name.setId("node-name");
        zone.setId("node-zone");
        address.setId("node-address");
        address.setHelperText(getTranslation("guide.addressHelp"));
        joinToken.setId("invitation");
        joinToken.setHelperText(getTranslation("guide.invitationHelp"));
        strategy.setId("strategy");
        strategy.setItems(STRATEGIES);
        strategy.setItemLabelGenerator(each -> getTranslation("guide.strategy." + each));
        strategy.addThemeName("vertical");
        changes.setId("changes");
        title.setId("step");
        fields.setPadding(false);
        fields.setAlignItems(FlexComponent.Alignment.STRETCH);
        fields.addClassName("narrow");
        next.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        next.addClickShortcut(Key.ENTER);
        add(
                title,
                help,
                fields,
                new HorizontalLayout(next, button("skip", this::skip), button("back", this::back)));
    }

    @Override
    public void refresh() {
        loaded = operator().setup().current();
        name.setValue(loaded.name());
        zone.setValue(loaded.zone());
        address.setValue(loaded.address());
        strategy.setValue(loaded.strategy());
        show(0);
    }

    private NodeChoice choice() {
        return new NodeChoice(
                name.getValue().strip(),
                zone.getValue().strip(),
                address.getValue().strip(),
                strategy.getValue(),
                joinToken.getValue().strip());
    }

    /**
     * Shows a step. The last step previews the changed settings, and throws if they are invalid.
     */
    private void show(int target) {
        if (target == steps.size() - 1) {
            Map<String, String> changed = operator().setup().preview(choice());
            changes.setText(
                    changed.entrySet().stream()
                            .map(each -> each.getKey() + " = " + each.getValue())
                            .collect(Collectors.joining("\n")));
            changes.setVisible(!changed.isEmpty());
            security.update(operator(), loaded, choice());
        }
        step = target;
        title.setText(getTranslation("guide.step", step + 1, steps.size()));
        help.setText(
                getTranslation(willWriteSettings() ? "guide.help.write" : "guide.help." + step));
        next.setText(getTranslation(willWriteSettings() ? "guide.write" : "button.next"));
        fields.removeAll();
        fields.add(steps.get(step));
    }

    /** Returns whether the Next button writes the settings and restarts the node. */
    private boolean willWriteSettings() {
        return step == steps.size() - 1 && changes.isVisible();
    }

    /** Advances to the next step. If a field is rejected, returns to the step that contains it. */
    private void next() {
        try {
            advance();
        } catch (ManagementException e) {
            for (int i = 0; i < steps.size(); i++) {
                if (steps.get(i).stream()
                        .anyMatch(field -> ErrorMessages.showAtField(field, e).isPresent())) {
                    show(i);
                    return;
                }
            }
            throw e;
        }
    }

    private void advance() {
        if (willWriteSettings()) {
            security.apply(operator());
            operator().setup().apply(choice());
            RestartScreen.restartNode(this, "/welcome");
        } else if (step == steps.size() - 1) {
            leave();
        } else {
            // A joining node inherits the cluster's strategy, so skip the strategy step.
            show(step + (step == 1 && !joinToken.isEmpty() ? 2 : 1));
        }
    }

    /** Resets the current step's fields to their loaded values and advances. */
    private void skip() {
        switch (step) {
            case 0 -> {
                name.setValue(loaded.name());
                zone.setValue(loaded.zone());
            }
            case 1 -> {
                address.setValue(loaded.address());
                joinToken.clear();
            }
            case 2 -> strategy.setValue(loaded.strategy());
            default -> changes.setVisible(false);
        }
        next();
    }

    private void back() {
        show(Math.max(0, step - 1));
    }

    private static void leave() {
        UI.getCurrent().navigate(WelcomeView.class);
    }
}
