package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.H1;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.progressbar.ProgressBar;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.BeforeEnterObserver;
import com.vaadin.flow.router.HasDynamicTitle;
import com.vaadin.flow.router.Route;
import com.vaadin.flow.router.RouterLink;

import io.waystation.management.ManagementException;
import io.waystation.management.lifecycle.setup.NodeChoice;
import io.waystation.management.lifecycle.setup.NodeJoin;
import io.waystation.management.lifecycle.setup.SetupCheck;
import io.waystation.management.service.Management;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.Clicks;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.HelpLink;
import io.waystation.webapp.ui.RestartScreen;

import java.util.Set;

/**
 * Joins a node that has no accounts to a cluster. Nobody is signed in: each step sends the node's
 * setup code. After the restart, the page reports whether the node has reached the cluster.
 */
@Route("join")
public final class JoinView extends VerticalLayout implements BeforeEnterObserver, HasDynamicTitle {
    private static final long serialVersionUID = 1;

    /** The query parameter with which the page reloads after the node's restart. */
    private static final String RESTARTED = "restarted";

    private static final int POLL_MS = 1_000;

    private final TextField code = new TextField(getTranslation("setup.code"));
    private final NodeFields fields = new NodeFields(this);
    private final Paragraph problem = new Paragraph();
    private boolean isConnecting;

    public JoinView() {
        addClassName("door");
        code.setId("code");
        code.setHelperText(getTranslation("setup.help", SetupCommand.of(CurrentUser.management())));
        fields.joinToken.setHelperText(getTranslation("join.tokenHelp"));
        fields.address.setHelperText(getTranslation("join.addressHelp"));
        problem.setId("problem");
        problem.addClassName("problem");
        problem.getElement().setAttribute("role", "alert");
        // Push updates need a signed-in user, so this page polls.
        addAttachListener(attached -> {
            UI ui = attached.getUI();
            var polling = ui.addPollListener(_ -> poll());
            addDetachListener(_ -> {
                polling.remove();
                ui.setPollInterval(-1);
            });
        });
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        Management management = CurrentUser.management();
        if (!management.isStandalone()) {
            showOutcome();
        } else if (!management.needsSetUp()) {
            event.forwardTo(LoginView.class);
        } else {
            askForSecrets();
            if (event.getLocation().getQueryParameters().getParameters().containsKey(RESTARTED)) {
                problem.setText(getTranslation("join.rolledBack"));
            }
        }
    }

    private void askForSecrets() {
        show(
                new Paragraph(getTranslation("join.help")),
                code,
                fields.joinToken,
                buttons(
                        "next",
                        this::checkSecrets,
                        () -> UI.getCurrent().navigate(SetupView.class)));
    }

    private void checkSecrets() {
        NodeJoin join = authorize();
        Text refusal = join.refusal();
        if (fields.accept(join.check(choice(), Set.of(SetupCheck.JOIN_TOKEN)))) {
            askForNode(join.propose(choice().joinToken()));
        }
        if (!refusal.isEmpty()) {
            problem.setText(getTranslation("guide.refused", ErrorMessages.translate(refusal)));
        }
    }

    private void askForNode(NodeJoin.Proposal proposal) {
        boolean replaces = !proposal.replaced().isEmpty();
        fields.name.setHelperText(
                replaces
                        ? getTranslation("join.replaces")
                        : getTranslation("join.nameHelp", String.join(", ", proposal.names())));
        fields.name.setReadOnly(replaces);
        fields.zone.setReadOnly(replaces);
        if (replaces) {
            fields.name.setValue(proposal.replaced());
            fields.zone.setValue(proposal.zone());
        }
        if (fields.address.isEmpty()) {
            fields.zone.setValue(proposal.zone());
            fields.address.setValue(proposal.address());
        }
        show(
                new Paragraph(getTranslation("join.effect", String.join(", ", proposal.names()))),
                fields.name,
                fields.zone,
                fields.address,
                fields.forwarded,
                buttons("join", this::join, this::askForSecrets));
    }

    private void join() {
        if (fields.accept(authorize().check(choice(), fields.checks()))) {
            RestartScreen.show(
                    this, "join?" + RESTARTED, () -> attempt(() -> authorize().join(choice())));
        } else if (fields.joinToken.isInvalid()) {
            askForSecrets();
        }
    }

    private void poll() {
        if (isConnecting && !CurrentUser.management().needsSetUp()) {
            showOutcome();
        }
    }

    /** Shows the state of a member. It has reached its cluster once it has the accounts. */
    private void showOutcome() {
        isConnecting = CurrentUser.management().needsSetUp();
        UI.getCurrent().setPollInterval(isConnecting ? POLL_MS : -1);
        Paragraph outcome =
                new Paragraph(getTranslation(isConnecting ? "join.connecting" : "join.joined"));
        outcome.setId("outcome");
        if (isConnecting) {
            ProgressBar bar = new ProgressBar();
            bar.setIndeterminate(true);
            show(
                    outcome,
                    bar,
                    new Paragraph(getTranslation("join.connectingHelp")),
                    new RouterLink(getTranslation("join.noAccounts"), SetupView.class));
        } else {
            show(outcome, new RouterLink(getTranslation("login.title"), LoginView.class));
        }
    }

    private NodeJoin authorize() {
        return CurrentUser.management().join(code.getValue(), CurrentUser.remoteAddress());
    }

    private NodeChoice choice() {
        return fields.choice("");
    }

    private void show(Component... content) {
        removeAll();
        add(new H1(getPageTitle()));
        add(content);
        add(new HelpLink("start/first-cluster.md#3-join-two-nodes"), problem);
    }

    private HorizontalLayout buttons(String id, Runnable forward, Runnable back) {
        Button next =
                new Button(getTranslation("button." + id), Clicks.once(() -> attempt(forward)));
        next.setId(id);
        next.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        Button previous =
                new Button(getTranslation("button.back"), Clicks.once(() -> attempt(back)));
        previous.setId("back");
        return new HorizontalLayout(next, previous);
    }

    private boolean attempt(Runnable step) {
        problem.setText("");
        code.setInvalid(false);
        try {
            step.run();
            return true;
        } catch (ManagementException e) {
            if (e.reason() == ManagementException.Reason.WRONG_SECRET) {
                askForSecrets();
                ErrorMessages.show(code, getTranslation("setup.wrongCode"));
            } else if (ErrorMessages.showAtField(this, e).isEmpty()) {
                problem.setText(ErrorMessages.text(this, e));
            }
            return false;
        }
    }

    @Override
    public String getPageTitle() {
        return getTranslation("join.title");
    }
}
