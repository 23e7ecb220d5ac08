package io.waystation.webapp.ui.lifecycle.setup;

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
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.QueryParameters;
import com.vaadin.flow.router.Route;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.core.state.Setting;
import io.waystation.management.lifecycle.setup.NodeChoice;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.lifecycle.setup.SetupCheck;
import io.waystation.management.monitoring.alert.ClusterSettings;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RestartScreen;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The setup wizard for this node. Fields start with the current values, except that it proposes
 * {@code sync} instead of {@code single}. A skipped step keeps the current values. If anything
 * changed, the last step writes the settings and restarts the node.
 */
@Route(value = "guide", layout = MainLayout.class)
public final class SetupWizardView extends ConsoleView {

    private static final long serialVersionUID = 1;

    /** The replication strategies that allow a broker group to start with a single replica. */
    private static final List<String> STRATEGIES = List.of("single", "sync", "async");

    /** The query parameter with which the Add node page opens the wizard to create a cluster. */
    private static final String CLUSTER = "cluster";

    private final TextField displayName = new TextField(getTranslation("setting.DISPLAY_NAME"));
    private final NodeFields node = new NodeFields(this);
    private final RadioButtonGroup<String> strategy =
            new RadioButtonGroup<>(getTranslation("brokerGroups.strategy"));
    private final Pre changes = new Pre();
    private final Paragraph loopback = new Paragraph();
    private final SecurityProposal security = new SecurityProposal();
    private final ProtocolChoice protocols = new ProtocolChoice();
    private final List<List<Component>> steps =
            List.of(
                    List.of(node.name, node.zone, displayName),
                    List.of(node.address, node.forwarded, node.joinToken),
                    List.of(strategy),
                    List.of(changes, loopback, security, protocols));

    private final H3 title = new H3();
    private final Paragraph help = new Paragraph();
    private final VerticalLayout fields = new VerticalLayout();
    private final Button next = button("next", this::next);
    private int step;
    private boolean createsCluster;

    /** The node's setup as last loaded, which is restored when a step is skipped. */
    private NodeChoice loaded = new NodeChoice("", "", "", "", "");

    public SetupWizardView() {
        super("guide.title");
        node.joinToken.setHelperText(getTranslation("guide.joinTokenHelp"));
        displayName.setId("display-name");
        displayName.setHelperText(getTranslation("setting.DISPLAY_NAME.help"));
        loopback.setId("loopback");
        loopback.addClassName("problem");
        strategy.setId("strategy");

        strategy.setItemLabelGenerator(each -> getTranslation("guide.strategy." + each));
        strategy.addThemeName("vertical");
        strategy.addValueChangeListener(event ->
                strategy.setHelperText(
                        getTranslation(
                                "single".equals(event.getValue())
                                        ? "guide.clients.single"
                                        : "guide.clients.replicated")));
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

    /** Opens the wizard with only the choices that make this node a cluster. */
    static void createCluster() {
        UI.getCurrent().navigate(SetupWizardView.class, QueryParameters.of(CLUSTER, "true"));
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        createsCluster =
                event.getLocation().getQueryParameters().getParameters().containsKey(CLUSTER);
        super.beforeEnter(event);
    }

    @Override
    public void refresh() {
        loaded = operator().feature(NodeSetup.class).current();
        displayName.setValue(savedDisplayName());
        node.name.setValue(loaded.name());
        node.zone.setValue(loaded.zone());
        node.address.setValue(loaded.address());
        List<String> addresses = operator().feature(NodeSetup.class).networkAddresses();
        node.address.setHelperText(
                getTranslation(
                        "guide.addressHelp",
                        addresses.isEmpty() ? "–" : String.join(", ", addresses)));
        node.joinToken.setVisible(!createsCluster);
        strategy.setItems(createsCluster ? STRATEGIES.subList(1, STRATEGIES.size()) : STRATEGIES);
        strategy.setValue(loaded.strategy().equals("single") ? "sync" : defaultStrategy());
        protocols.load(operator());
        show(0);
    }

    private String defaultStrategy() {
        return createsCluster ? "sync" : loaded.strategy();
    }

    private NodeChoice choice() {
        return node.choice(strategy.getValue());
    }

    /**
     * Shows a step. The last step previews the changed settings, and throws if they are invalid.
     */
    private void show(int target) {
        if (target == steps.size() - 1) {
            Map<String, String> changed = operator().feature(NodeSetup.class).preview(choice());
            changes.setText(
                    changed.entrySet().stream()
                            .map(each -> each.getKey() + " = " + each.getValue())
                            .collect(Collectors.joining("\n")));
            changes.setVisible(!changed.isEmpty());
            loopback.setText(getTranslation("guide.loopback", choice().address()));
            loopback.setVisible(
                    choice().staysOnLoopback()
                            && !choice().joins()
                            && changed.containsKey("cluster.nodes"));
            security.update(operator(), loaded, choice());
            // A joining node runs the plugins of its cluster.
            protocols.setVisible(!choice().joins() && operator().may(Plugins.INSTALL_PLUGIN));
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
            if (step > 1 || (checkFields() && saveDisplayName())) {
                advance();
            }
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

    /** Checks the fields up to the current step, and shows the first step that has a problem. */
    private boolean checkFields() {
        Set<SetupCheck> checks =
                step == 0 ? Set.of(SetupCheck.NAME, SetupCheck.ZONE) : node.checks();
        boolean isValid = node.accept(operator().feature(NodeSetup.class).check(choice(), checks));
        if (node.name.isInvalid() || node.zone.isInvalid()) {
            show(0);
        }
        return isValid;
    }

    private String savedDisplayName() {
        return operator()
                .feature(ClusterSettings.class)
                .read()
                .getOrDefault(Setting.DISPLAY_NAME, "");
    }

    /** Saves the name at once, because it needs no restart. Returns false if it is refused. */
    private boolean saveDisplayName() {
        String name = displayName.getValue().strip();
        displayName.setInvalid(false);
        return name.equals(savedDisplayName())
                || attempt(
                        () ->
                                operator()
                                        .feature(ClusterSettings.class)
                                        .change(Map.of(), Map.of(Setting.DISPLAY_NAME, name)),
                        e -> ErrorMessages.show(displayName, ErrorMessages.text(this, e)));
    }

    private void advance() {
        if (willWriteSettings()) {
            security.apply(operator());
            protocols.apply(operator());
            operator().feature(NodeSetup.class).apply(choice());
            RestartScreen.restartNode(this, createsCluster ? AddNodeView.PATH : "welcome");
        } else if (step == steps.size() - 1) {
            security.apply(operator());
            protocols.apply(operator());
            leave();
        } else {
            // A joining node inherits the cluster's strategy, so skip the strategy step.
            show(step + (step == 1 && choice().joins() ? 2 : 1));
        }
    }

    /** Resets the current step's fields to their loaded values and advances. */
    private void skip() {
        switch (step) {
            case 0 -> {
                displayName.setValue(savedDisplayName());
                node.name.setValue(loaded.name());
                node.zone.setValue(loaded.zone());
            }
            case 1 -> {
                node.address.setValue(loaded.address());
                node.joinToken.clear();
            }
            case 2 -> strategy.setValue(defaultStrategy());
            default -> {
                changes.setVisible(false);
                security.setVisible(false);
                protocols.setVisible(false);
            }
        }
        next();
    }

    private void back() {
        show(Math.max(0, step - (step == steps.size() - 1 && choice().joins() ? 2 : 1)));
    }

    private static void leave() {
        UI.getCurrent().navigate(WelcomeView.class);
    }
}
