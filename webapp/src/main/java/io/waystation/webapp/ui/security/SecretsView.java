package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.router.Route;

import io.waystation.management.core.operation.Operation;
import io.waystation.management.security.secrets.Rotations;
import io.waystation.management.security.secrets.Secrets;
import io.waystation.management.security.secrets.SecretsStatus;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Status;

import java.util.List;
import java.util.stream.Collectors;

/** The encryption of stored secrets: each node's key, the recovery passphrase, and rotations. */
@Route(value = "secrets", layout = MainLayout.class)
public final class SecretsView extends LiveView<SecretsView.Data> {
    private static final long serialVersionUID = 1;

    private final Paragraph summary = new Paragraph();
    private final Paragraph recovery = new Paragraph();
    private final Paragraph discarded = new Paragraph();
    private final DataGrid<SecretsStatus.Node> grid = new DataGrid<>();
    private final Button setPassphrase;
    private final Button unlock;
    private final Button discard;
    private final Button dismiss;
    private final RotationPanel rotation = new RotationPanel(this);

    /** The displayed data. */
    public record Data(SecretsStatus status, List<Operation> rotations) {}

    public SecretsView() {
        super("secrets.title");
        summary.setId("secrets-summary");
        recovery.setId("secrets-recovery");
        discarded.setId("secrets-discarded");
        discarded.getStyle().set("font-weight", "bold");
        configureGrid();
        setPassphrase =
                action(Secrets.SET_RECOVERY_PASSPHRASE, "set-passphrase", this::setPassphrase);
        unlock = action(Secrets.UNLOCK_SECRETS, "unlock-secrets", this::unlock);
        discard = action(Secrets.DISCARD_SECRETS, "discard-secrets", this::discard);
        dismiss = action(Secrets.DISMISS_DISCARDED_SECRETS, "dismiss-discarded", this::dismiss);
        add(
                summary,
                discarded,
                recovery,
                Panel.row(new Panel(getTranslation("secrets.rotation.title"), rotation)),
                grid);
    }

    private void configureGrid() {
        grid.setId("secrets-nodes");
        grid.text("secrets.node", SecretsStatus.Node::node);
        grid.badge(
                "secrets.state",
                node -> tone(node.state()).badge(getTranslation("secrets.state." + node.state())));
        grid.text("secrets.problem", node -> ErrorMessages.translate(node.problem()));
    }

    private static Status tone(SecretsStatus.State state) {
        return switch (state) {
            case HAS_KEY -> Status.OK;
            case LOCKED, NOT_STORED -> Status.ERROR;
            case NOT_NEEDED, UNKNOWN -> Status.NEUTRAL;
        };
    }

    @Override
    public Data fetch(Operator operator) {
        return new Data(
                operator.feature(Secrets.class).status(),
                operator.feature(Rotations.class).latest());
    }

    @Override
    public void show(Data data) {
        show(data.status());
        rotation.show(data.status(), data.rotations());
    }

    private void show(SecretsStatus status) {
        List<String> locked =
                status.nodes().stream()
                        .filter(node -> node.state() == SecretsStatus.State.LOCKED)
                        .map(SecretsStatus.Node::node)
                        .toList();
        boolean hasPassphrase = status.passphraseSetMs() > 0;
        summary.setText(summary(status, locked));
        recovery.setText(
                hasPassphrase
                        ? getTranslation(
                                "secrets.passphraseSet", Formats.time(status.passphraseSetMs()))
                        : getTranslation("secrets.noPassphrase"));
        recovery.getStyle().set("font-weight", hasPassphrase ? "normal" : "bold");
        recovery.setVisible(status.enabled());
        grid.setVisible(status.enabled());
        setPassphrase.setEnabled(status.enabled());
        unlock.setEnabled(hasPassphrase);
        discard.setEnabled(!locked.isEmpty());
        grid.setItems(status.nodes());
        showDiscarded(status.discardedNames());
    }

    private void showDiscarded(List<String> features) {
        String names =
                features.stream()
                        .map(feature -> getTranslation("secrets.feature." + feature))
                        .collect(Collectors.joining(", "));
        discarded.setText(features.isEmpty() ? "" : getTranslation("secrets.discarded", names));
        dismiss.setEnabled(!features.isEmpty());
    }

    private void dismiss() {
        new Form(this, getTranslation("button.dismiss-discarded"))
                .with(new Paragraph(getTranslation("secrets.dismissHelp")))
                .open(
                        "button.dismiss-discarded",
                        () -> show(operator().feature(Secrets.class).dismiss()));
    }

    private String summary(SecretsStatus status, List<String> locked) {
        if (!locked.isEmpty()) {
            return getTranslation("secrets.locked", String.join(", ", locked));
        }
        if (!status.enabled()) {
            return getTranslation("secrets.disabled");
        }
        return status.plaintextEntries() > 0
                ? getTranslation("secrets.migrating", status.plaintextEntries())
                : getTranslation("secrets.encrypted");
    }

    private PasswordField field(String id, String labelKey) {
        PasswordField field = new PasswordField(getTranslation(labelKey));
        field.setId(id);
        return field;
    }

    private void setPassphrase() {
        PasswordField passphrase = field("passphrase", "secrets.passphrase");
        PasswordField repeated = field("repeated", "secrets.repeat");
        Paragraph help =
                new Paragraph(
                        getTranslation("secrets.passphraseHelp", Secrets.PASSPHRASE_CHARS_MIN));
        new Form(this, getTranslation("button.set-passphrase"))
                .with(help, passphrase, repeated)
                .require(passphrase)
                .check(
                        repeated,
                        () -> repeated.getValue().equals(passphrase.getValue()),
                        "secrets.mismatch")
                .open(
                        "button.save",
                        () ->
                                show(
                                        operator()
                                                .feature(Secrets.class)
                                                .setPassphrase(passphrase.getValue())));
    }

    private void unlock() {
        PasswordField passphrase = field("passphrase", "secrets.passphrase");
        new Form(this, getTranslation("button.unlock-secrets"))
                .with(new Paragraph(getTranslation("secrets.unlockHelp")), passphrase)
                .require(passphrase)
                .open(
                        "button.unlock-secrets",
                        () -> {
                            show(operator().feature(Secrets.class).unlock(passphrase.getValue()));
                            showInfo(getTranslation("secrets.unlocked"));
                        });
    }

    private void discard() {
        Secrets.DiscardPlan plan = operator().feature(Secrets.class).previewDiscard();
        Checkbox ignore =
                new Checkbox(
                        getTranslation(
                                "secrets.discardSilent", String.join(", ", plan.silentNodes())));
        ignore.setId("ignore-nodes");
        ignore.setVisible(!plan.silentNodes().isEmpty());
        new Form(this, getTranslation("button.discard-secrets"))
                .with(new Paragraph(getTranslation("secrets.discardHelp", plan.entries())), ignore)
                .destructive()
                .open(
                        "button.discard-secrets",
                        () ->
                                show(
                                        operator()
                                                .feature(Secrets.class)
                                                .discard(
                                                        ignore.getValue()
                                                                ? plan.silentNodes()
                                                                : List.of())));
    }
}
