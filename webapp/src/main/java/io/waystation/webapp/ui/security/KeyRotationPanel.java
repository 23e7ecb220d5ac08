package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.IntegerField;

import io.waystation.management.security.acl.ClientUsers;
import io.waystation.management.security.acl.KeyRotation;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.WholeNumberField;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Starts key rotations, lists those in progress and retires their previous keys. Callers must hold
 * the session lock.
 */
final class KeyRotationPanel extends Div {
    private static final long serialVersionUID = 1;

    private final ConsoleView view;
    private final Rows<KeyRotation> rows = new Rows<>(KeyRotation::accessKey);
    private final DataGrid<KeyRotation> grid = new DataGrid<>(rows);

    KeyRotationPanel(ConsoleView view) {
        this.view = view;
        setWidthFull();
        setVisible(false);
        grid.setId("key-rotations");
        grid.text("clientUsers.accessKey", KeyRotation::accessKey);
        grid.text("rotation.expires", this::expiry).setComparator(KeyRotation::expiresAtMs);
        grid.text("rotation.lastUsed", this::lastUse).setComparator(KeyRotation::lastUsedMs);
        grid.text(
                "clientUsers.address",
                each -> each.clients().isEmpty() ? "" : each.clients().getFirst().address());
        new RowActions<KeyRotation>(view)
                .add(
                        ClientUsers.RETIRE_CLIENT_KEY,
                        "retire-client-key",
                        each -> retire(each.accessKey()))
                .appendTo(grid, rows);
        add(new H3(getTranslation("rotation.title")), grid);
    }

    void refresh() {
        List<KeyRotation> rotations = view.operator().feature(ClientUsers.class).rotations();
        setVisible(!rotations.isEmpty());
        grid.setAllRowsVisible(rotations.size() <= ClientUsersView.ROWS_WITHOUT_SCROLLING);
        rows.show(rotations);
    }

    private String expiry(KeyRotation rotation) {
        return rotation.expiresAtMs() == 0
                ? getTranslation("rotation.untilRetired")
                : Formats.time(rotation.expiresAtMs());
    }

    private String lastUse(KeyRotation rotation) {
        if (rotation.unknownNodes().isEmpty()) {
            return observedUse(rotation);
        }
        String unknown =
                getTranslation("rotation.unknown", String.join(", ", rotation.unknownNodes()));
        return rotation.lastUsedMs() == 0 ? unknown : observedUse(rotation) + " · " + unknown;
    }

    private String observedUse(KeyRotation rotation) {
        return rotation.lastUsedMs() == 0
                ? getTranslation("rotation.unused", Formats.time(rotation.observedSinceMs()))
                : Formats.time(rotation.lastUsedMs());
    }

    /**
     * Opens the form that gives a user a new secret key.
     *
     * @param onKey receives the new key
     */
    void rotate(String accessKey, Consumer<String> onKey) {
        boolean isRedo = rows.find(accessKey).isPresent();
        long hoursMax = ClientUsers.VALIDITY_MAX.toHours();
        IntegerField hours = new WholeNumberField(getTranslation("rotation.hours"));
        hours.setId("valid-hours");
        hours.setHelperText(getTranslation("rotation.hoursHelp"));
        hours.setManualValidation(true);
        Paragraph help =
                new Paragraph(getTranslation(isRedo ? "rotation.redoHelp" : "rotation.help"));
        help.setId("rotation-help");
        help.addClassName("narrow");
        new Form(view, getTranslation("rotation.rotate", accessKey))
                .with(help, hours)
                .check(
                        hours,
                        () ->
                                hours.isEmpty()
                                        ? !hasUnparsedText(hours)
                                        : hours.getValue() >= 0 && hours.getValue() <= hoursMax,
                        "field.range",
                        0,
                        hoursMax)
                .open(
                        "button.rotate-client-key",
                        () -> {
                            Duration validFor =
                                    hours.isEmpty() ? null : Duration.ofHours(hours.getValue());
                            onKey.accept(
                                    view.operator()
                                            .feature(ClientUsers.class)
                                            .rotate(accessKey, "", validFor, isRedo));
                        });
    }

    /**
     * Returns whether an empty field holds text that is no number, which must not mean "no limit".
     */
    private static boolean hasUnparsedText(IntegerField field) {
        return field.getDefaultValidator().apply(null, null).isError();
    }

    private void retire(String accessKey) {
        KeyRotation rotation = view.operator().feature(ClientUsers.class).rotation(accessKey);
        Div preview = new Div(new Paragraph(getTranslation("rotation.retireHelp")));
        preview.setId("preview");
        preview.addClassName("narrow");
        for (KeyRotation.Client client : rotation.clients()) {
            preview.add(
                    new Paragraph(
                            getTranslation(
                                    "rotation.usedBy",
                                    client.address(),
                                    Formats.time(client.lastUsedMs()))));
        }
        if (!rotation.unknownNodes().isEmpty()) {
            preview.add(
                    new Paragraph(
                            getTranslation(
                                    "rotation.unknown",
                                    String.join(", ", rotation.unknownNodes()))));
        } else if (rotation.clients().isEmpty()) {
            preview.add(new Paragraph(observedUse(rotation)));
        }
        new Form(view, getTranslation("rotation.retire", accessKey))
                .with(preview)
                .destructive()
                .open(
                        "button.retire-client-key",
                        () -> view.operator().feature(ClientUsers.class).retire(accessKey));
    }
}
