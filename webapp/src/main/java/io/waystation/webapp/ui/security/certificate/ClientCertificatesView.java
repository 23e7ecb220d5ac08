package io.waystation.webapp.ui.security.certificate;

import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.radiobutton.RadioButtonGroup;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.security.certificate.CertificateMode;
import io.waystation.management.security.certificate.ClientCertificateActions;
import io.waystation.management.security.certificate.ClientCertificateStatus;
import io.waystation.management.security.certificate.ClientCertificateStatus.Authority;
import io.waystation.management.security.certificate.ClientCertificateStatus.Revocations;
import io.waystation.management.security.certificate.UserMapping;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.Status;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;
import java.util.stream.Stream;

/** The mode of client certificates, their mapping to users, the trusted CAs and their CRLs. */
@Route(value = "client-certificates", layout = MainLayout.class)
public final class ClientCertificatesView extends LiveView<ClientCertificateStatus> {
    private static final long serialVersionUID = 1;

    private final Paragraph mode = new Paragraph();
    private final Paragraph mapping = new Paragraph();
    private final Paragraph warning = new Paragraph();
    private final Rows<Authority> authorities = new Rows<>(Authority::id);
    private final Rows<Revocations> lists = new Rows<>(Revocations::id);
    private transient @Nullable ClientCertificateStatus shown;

    public ClientCertificatesView() {
        super("certificates.title");
        mode.setId("certificate-summary");
        mapping.setId("mapping-summary");
        warning.setId("certificate-warning");
        warning.addClassName("problem");
        action(
                ClientCertificateActions.SET_CERTIFICATE_MODE,
                "certificate-mode",
                () ->
                        new CertificateModeForm(
                                        this, CertificateMode.parse(actions().status().mode()))
                                .open());
        action(
                ClientCertificateActions.SET_CERTIFICATE_MAPPING,
                "certificate-mapping",
                this::changeMapping);
        action(
                ClientCertificateActions.ADD_CLIENT_CA,
                "add-client-ca",
                () -> upload("add-client-ca", file -> actions().addAuthorities(file)));
        action(
                ClientCertificateActions.UPLOAD_CRL,
                "upload-crl",
                () -> upload("upload-crl", file -> actions().uploadRevocationLists(file)));
        action(
                ClientCertificateActions.TEST_CLIENT_CERTIFICATE,
                "test-certificate",
                () -> new CertificateTestForm(this).open());
        add(mode, mapping, warning);
        add(new H3(getTranslation("certificates.authorities")), authorityGrid());
        add(new H3(getTranslation("certificates.lists")), listGrid());
    }

    private ClientCertificateActions actions() {
        return operator().feature(ClientCertificateActions.class);
    }

    private DataGrid<Authority> authorityGrid() {
        DataGrid<Authority> grid = new DataGrid<>(authorities);
        grid.setId("client-cas");
        grid.setAllRowsVisible(true);
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.whenEmpty("certificates.noAuthorities");
        grid.text("tls.subject", Authority::subject).setAutoWidth(false).setFlexGrow(4);
        grid.time("tls.expires", Authority::expiresMs);
        grid.text("tls.fingerprint", Authority::fingerprint)
                .setAutoWidth(false)
                .setWidth("23rem")
                .setPartNameGenerator(_ -> "code");
        new RowActions<Authority>(this)
                .add(
                        ClientCertificateActions.REMOVE_CLIENT_CA,
                        "remove-client-ca",
                        row ->
                                remove(
                                        "certificates.removeAuthority",
                                        row.subject(),
                                        () -> actions().removeAuthority(row.id())))
                .appendTo(grid, authorities);
        return grid;
    }

    private DataGrid<Revocations> listGrid() {
        DataGrid<Revocations> grid = new DataGrid<>(lists);
        grid.setId("revocation-lists");
        grid.setAllRowsVisible(true);
        grid.whenEmpty("certificates.noLists");
        grid.text("certificates.issuer", Revocations::issuer);
        grid.number("certificates.revoked", row -> (long) row.revoked());
        grid.time("certificates.issued", Revocations::issuedMs);
        grid.text(
                "certificates.nextUpdate",
                row ->
                        Formats.orNone(
                                row.nextUpdateMs() == 0 ? "" : Formats.time(row.nextUpdateMs())));
        grid.badge("certificates.state", this::state);
        new RowActions<Revocations>(this)
                .add(
                        ClientCertificateActions.REMOVE_CRL,
                        "remove-crl",
                        row ->
                                remove(
                                        "certificates.removeList",
                                        row.issuer(),
                                        () -> actions().removeRevocationList(row.id())))
                .appendTo(grid, lists);
        return grid;
    }

    private Span state(Revocations list) {
        return list.outdated()
                ? Status.WARNING.badge(getTranslation("certificates.outdated"))
                : Status.OK.badge(getTranslation("certificates.current"));
    }

    @Override
    public ClientCertificateStatus fetch(Operator operator) {
        return operator.feature(ClientCertificateActions.class).status();
    }

    @Override
    public void show(ClientCertificateStatus status) {
        if (status.equals(shown)) {
            return;
        }
        shown = status;
        mode.setText(getTranslation("certificates.mode." + status.mode()));
        String field = getTranslation("certificates.field." + status.field());
        mapping.setText(
                status.pattern().isEmpty()
                        ? getTranslation("certificates.mapping", field)
                        : getTranslation("certificates.mappingPattern", field, status.pattern()));
        boolean isOn = CertificateMode.parse(status.mode()) != CertificateMode.OFF;
        warning.setText(
                getTranslation(
                        status.tlsEnabled()
                                ? "certificates.noAccessControl"
                                : "certificates.noTls"));
        warning.setVisible(!status.tlsEnabled() || (isOn && !status.accessControl()));
        authorities.show(status.authorities());
        lists.show(status.revocationLists());
    }

    private void changeMapping() {
        ClientCertificateStatus status = actions().status();
        RadioButtonGroup<String> field =
                new RadioButtonGroup<>(getTranslation("certificates.field"));
        field.setId("mapping-field");
        field.setItems(
                Stream.of(UserMapping.Field.values()).map(UserMapping.Field::label).toList());
        field.setItemLabelGenerator(each -> getTranslation("certificates.field." + each));
        field.addThemeName("vertical");
        field.setValue(status.field());
        TextField pattern = new TextField(getTranslation("certificates.pattern"));
        pattern.setId("mapping-pattern");
        pattern.setHelperText(getTranslation("certificates.patternHelp"));
        pattern.setValue(status.pattern());
        new Form(this, getTranslation("button.certificate-mapping"))
                .with(field, pattern, new Paragraph(getTranslation("certificates.mappingHelp")))
                .open(
                        "button.save",
                        () -> actions().setMapping(field.getValue(), pattern.getValue()));
    }

    private void upload(String id, Consumer<byte[]> store) {
        PemField file = new PemField();
        new Form(this, getTranslation("button." + id))
                .wide()
                .with(new Paragraph(getTranslation("certificates.help." + id)), file)
                .open("button.save", () -> store.accept(file.content()));
    }

    private void remove(String textKey, String name, Runnable work) {
        confirm(
                "remove",
                getTranslation(textKey, name),
                getTranslation(textKey + "Help"),
                () -> {
                    work.run();
                    refresh();
                });
    }
}
