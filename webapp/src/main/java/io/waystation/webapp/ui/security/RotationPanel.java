package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextArea;

import io.waystation.management.Action;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.lifecycle.setup.JoinTokens;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.security.secrets.Rotations;
import io.waystation.management.security.secrets.SecretsStatus;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;

import java.util.List;
import java.util.function.BiConsumer;

/** Starts the rotations of the secrets key and the cluster secret, and shows the latest of each. */
final class RotationPanel extends Div {
    private static final long serialVersionUID = 1;

    private final ConsoleView view;
    private final Div latest = new Div();
    private final HorizontalLayout buttons = new HorizontalLayout();
    private List<String> silentNodes = List.of();
    private boolean hasPassphrase;

    RotationPanel(ConsoleView view) {
        this.view = view;
        latest.setId("rotations");
        offer(Rotations.ROTATE_SECRETS_KEY, "rotate-secrets-key", this::rotateKey);
        if (!view.operator().feature(NodeSetup.class).isStandalone()) {
            offer(
                    Rotations.ROTATE_CLUSTER_SECRET,
                    "rotate-cluster-secret",
                    this::rotateClusterSecret);
            offer(JoinTokens.REDEEM_JOIN_TOKEN, "redeem-join-token", this::redeem);
        }
        add(new Paragraph(getTranslation("secrets.rotation.help")), latest, buttons);
    }

    private void offer(Action action, String id, Runnable onClick) {
        if (view.operator().may(action)) {
            buttons.add(view.button(id, onClick));
        }
    }

    void show(SecretsStatus status, List<Operation> rotations) {
        hasPassphrase = status.passphraseSetMs() > 0;
        silentNodes =
                status.nodes().stream()
                        .filter(node -> node.state() == SecretsStatus.State.UNKNOWN)
                        .map(SecretsStatus.Node::node)
                        .toList();
        latest.removeAll();
        for (Operation rotation : rotations) {
            latest.add(
                    new Paragraph(
                            getTranslation(
                                    "secrets.rotation.status",
                                    ErrorMessages.translate(rotation.title()),
                                    getTranslation("operations.state." + rotation.state()),
                                    Formats.time(rotation.updatedMs()),
                                    ErrorMessages.translate(rotation.step()))));
        }
    }

    private void rotateKey() {
        PasswordField passphrase = new PasswordField(getTranslation("secrets.passphrase"));
        passphrase.setId("passphrase");
        passphrase.setVisible(hasPassphrase);
        open(
                new Form(view, getTranslation("button.rotate-secrets-key"))
                        .with(
                                new Paragraph(getTranslation("secrets.rotation.keyHelp")),
                                passphrase),
                (rotations, excluded) -> rotations.rotateKey(passphrase.getValue(), excluded));
    }

    private void rotateClusterSecret() {
        open(
                new Form(view, getTranslation("button.rotate-cluster-secret"))
                        .with(new Paragraph(getTranslation("secrets.rotation.clusterSecretHelp"))),
                Rotations::rotateClusterSecret);
    }

    private void open(Form form, BiConsumer<Rotations, List<String>> start) {
        CheckboxGroup<String> exclude =
                new CheckboxGroup<>(getTranslation("secrets.rotation.exclude"), silentNodes);
        exclude.setId("exclude");
        exclude.setHelperText(getTranslation("secrets.rotation.excludeHelp"));
        exclude.setVisible(!silentNodes.isEmpty());
        form.with(exclude)
                .open(
                        "secrets.rotation.start",
                        () -> {
                            start.accept(
                                    view.operator().feature(Rotations.class),
                                    List.copyOf(exclude.getValue()));
                            view.refresh();
                        });
    }

    private void redeem() {
        TextArea token = new TextArea(getTranslation("join.token"));
        token.setId("join-token");
        token.setMaxRows(4);
        new Form(view, getTranslation("button.redeem-join-token"))
                .with(new Paragraph(getTranslation("secrets.rotation.redeemHelp")), token)
                .require(token)
                .open(
                        "button.redeem-join-token",
                        () -> {
                            view.operator().feature(JoinTokens.class).redeem(token.getValue());
                            view.showInfo(getTranslation("secrets.rotation.redeemed"));
                        });
    }
}
