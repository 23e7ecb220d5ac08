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
 * What this node is to be, step by step. Everything begins as it is, so each step can be passed; at
 * the end the settings are written and the node restarts, if that changes something.
 */
@Route(value = "guide", layout = MainLayout.class)
public final class SetupWizardView extends ConsoleView {

    private static final long serialVersionUID = 1;

    /** Those of which a group can begin with one replica. */
    private static final List<String> STRATEGIES = List.of("single", "sync", "async");

    private final TextField name = new TextField(getTranslation("guide.name"));
    private final TextField zone = new TextField(getTranslation("nodes.zone"));
    private final TextField address = new TextField(getTranslation("nodes.address"));
    private final TextArea invitation = new TextArea(getTranslation("guide.invitation"));
    private final RadioButtonGroup<String> strategy =
            new RadioButtonGroup<>(getTranslation("brokerGroups.strategy"));
    private final Pre changes = new Pre();
    private final SecurityProposal security = new SecurityProposal();
    private final List<List<Component>> steps =
            List.of(
                    List.of(name, zone),
                    List.of(address, invitation),
                    List.of(strategy),
                    List.of(changes, security));

    private final H3 title = new H3();
    private final Paragraph help = new Paragraph();
    private final VerticalLayout fields = new VerticalLayout();
    private final Button next = button("next", this::next);
    private int step;

    /** What there was when the operator looked. */
    private NodeChoice seen = new NodeChoice("", "", "", "", "");

    public SetupWizardView() {
        super("guide.title");
        name.setId("node-name");
        zone.setId("node-zone");
        address.setId("node-address");
        address.setHelperText(getTranslation("guide.addressHelp"));
        invitation.setId("invitation");
        invitation.setHelperText(getTranslation("guide.invitationHelp"));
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
        seen = operator().setup().now();
        name.setValue(seen.name());
        zone.setValue(seen.zone());
        address.setValue(seen.address());
        strategy.setValue(seen.strategy());
        show(0);
    }

    private NodeChoice choice() {
        return new NodeChoice(
                name.getValue().strip(),
                zone.getValue().strip(),
                address.getValue().strip(),
                strategy.getValue(),
                invitation.getValue().strip());
    }

    /** The last step says what it all comes to, or why it cannot be. */
    private void show(int wanted) {
        if (wanted == steps.size() - 1) {
            Map<String, String> changed = operator().setup().preview(choice());
            changes.setText(
                    changed.entrySet().stream()
                            .map(each -> each.getKey() + " = " + each.getValue())
                            .collect(Collectors.joining("\n")));
            changes.setVisible(!changed.isEmpty());
            security.update(operator(), seen, choice());
        }
        step = wanted;
        title.setText(getTranslation("guide.step", step + 1, steps.size()));
        help.setText(getTranslation(isWritten() ? "guide.help.write" : "guide.help." + step));
        next.setText(getTranslation(isWritten() ? "guide.write" : "button.next"));
        fields.removeAll();
        fields.add(steps.get(step));
    }

    /** Whether the next press restarts the node. */
    private boolean isWritten() {
        return step == steps.size() - 1 && changes.isVisible();
    }

    /** Advances, or returns to the step whose field was rejected. */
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
        if (isWritten()) {
            security.apply(operator());
            operator().setup().apply(choice());
            RestartScreen.begin(this, "/welcome");
        } else if (step == steps.size() - 1) {
            leave();
        } else {
            // Who joins takes over the strategy of the cluster.
            show(step + (step == 1 && !invitation.isEmpty() ? 2 : 1));
        }
    }

    /** Leaves what this step is about as it is. */
    private void skip() {
        switch (step) {
            case 0 -> {
                name.setValue(seen.name());
                zone.setValue(seen.zone());
            }
            case 1 -> {
                address.setValue(seen.address());
                invitation.clear();
            }
            case 2 -> strategy.setValue(seen.strategy());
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
