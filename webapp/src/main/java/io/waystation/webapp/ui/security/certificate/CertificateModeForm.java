package io.waystation.webapp.ui.security.certificate;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.radiobutton.RadioButtonGroup;

import io.waystation.management.security.certificate.CertificateMode;
import io.waystation.management.security.certificate.ClientCertificateActions;
import io.waystation.management.security.connection.ConnectedClient;
import io.waystation.management.security.connection.ConnectionPage;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Status;

/** The dialog that sets the mode. For {@code required}, it first shows who would be refused. */
final class CertificateModeForm {
    private final ConsoleView view;
    private final RadioButtonGroup<CertificateMode> mode = new RadioButtonGroup<>();
    private final Div preview = new Div();

    CertificateModeForm(ConsoleView view, CertificateMode current) {
        this.view = view;
        mode.setId("mode");
        mode.setItems(CertificateMode.values());
        mode.setItemLabelGenerator(
                each -> view.getTranslation("certificates.mode." + each.label()));
        mode.addThemeName("vertical");
        mode.setValue(current);
        mode.addValueChangeListener(_ -> view.attempt(this::showPreview));
        preview.setId("refused-preview");
    }

    void open() {
        new Form(view, view.getTranslation("button.certificate-mode"))
                .extraWide()
                .with(mode, preview)
                .open(
                        "button.save",
                        () ->
                                view.operator()
                                        .feature(ClientCertificateActions.class)
                                        .setMode(mode.getValue().label()));
    }

    private void showPreview() {
        preview.removeAll();
        if (mode.getValue() != CertificateMode.REQUIRED) {
            return;
        }
        ConnectionPage page =
                view.operator().feature(ClientCertificateActions.class).previewRequired();
        for (ConnectionPage.UnknownNode node : page.unknownNodes()) {
            preview.add(
                    new Div(
                            Status.WARNING.badge(
                                    view.getTranslation("connections.unknown", node.node()))));
        }
        preview.add(
                new Paragraph(
                        page.total() == 0
                                ? view.getTranslation("certificates.noneRefused")
                                : view.getTranslation(
                                        "certificates.refusedCount",
                                        page.total(),
                                        page.connections().size())));
        if (page.total() > 0) {
            preview.add(grid(page));
        }
    }

    private DataGrid<ConnectedClient> grid(ConnectionPage page) {
        DataGrid<ConnectedClient> grid = new DataGrid<>();
        grid.setId("refused-clients");
        grid.setHeight("14rem");
        grid.text("clientUsers.client", ConnectedClient::clientId);
        grid.text("clientUsers.address", ConnectedClient::address);
        grid.text("certificates.protocol", ConnectedClient::protocol);
        grid.text("certificates.user", ConnectedClient::user);
        grid.text(
                "certificates.cause",
                row ->
                        view.getTranslation(
                                "certificates.cause."
                                        + (row.tls() ? row.certificate() : "plaintext")));
        grid.setItems(page.connections());
        return grid;
    }
}
