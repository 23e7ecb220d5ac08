package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.grid.GridVariant;
import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.radiobutton.RadioButtonGroup;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.router.Route;
import com.vaadin.flow.server.streams.DownloadHandler;
import com.vaadin.flow.server.streams.DownloadResponse;

import io.waystation.internal.tls.CertificateInfo;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.management.security.tls.TlsActions;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The TLS mode, the cluster CA and the certificates of all nodes. */
@Route(value = "tls", layout = MainLayout.class)
public final class TlsView extends LiveView<TlsStatus> {
    private static final long serialVersionUID = 1;

    private record Row(String node, String mode, CertificateInfo certificate) {}

    private final Paragraph summary = new Paragraph();
    private final Paragraph routes = new Paragraph();
    private final Paragraph problems = new Paragraph();
    private final DataGrid<Row> grid = new DataGrid<>();
    private final Anchor download;
    private final Button prepare;
    private final Button activate;
    private volatile TlsStatus shown = new TlsStatus("", List.of(), List.of(), List.of(), "");

    public TlsView() {
        super("tls.title");
        summary.setId("tls-summary");
        routes.setId("tls-routes");
        configureGrid();
        action(TlsActions.SET_TLS_MODE, "tls-mode", this::changeMode);
        prepare = action(TlsActions.ROTATE_CA, "prepare-ca", this::prepare);
        activate = action(TlsActions.ROTATE_CA, "activate-ca", this::activate);
        download =
                new Anchor(
                        DownloadHandler.fromInputStream(event -> authorities()),
                        getTranslation("tls.download"));
        download.setId("download-ca");
        add(summary, routes, problems, download, grid);
    }

    private void configureGrid() {
        grid.setId("certificates");
        grid.text("tls.node", Row::node);
        grid.addThemeVariants(GridVariant.LUMO_WRAP_CELL_CONTENT);
        grid.text(
                "tls.mode",
                row -> row.mode().isEmpty() ? "" : getTranslation("tls.modeName." + row.mode()));
        grid.text("tls.use", row -> row.certificate().use());
        grid.text("tls.subject", row -> row.certificate().subject())
                .setAutoWidth(false)
                .setFlexGrow(4);
        grid.text("tls.hosts", row -> String.join(", ", row.certificate().hosts()))
                .setAutoWidth(false)
                .setFlexGrow(4);
        grid.time("tls.expires", row -> row.certificate().expiresMs());
        grid.text("tls.fingerprint", row -> row.certificate().fingerprint())
                .setAutoWidth(false)
                .setWidth("23rem")
                .setPartNameGenerator(_ -> "code");
        grid.whenEmpty("tls.empty");
    }

    @Override
    public TlsStatus fetch(Operator operator) {
        return operator.feature(TlsActions.class).status();
    }

    @Override
    public void show(TlsStatus status) {
        if (status.equals(shown)) {
            return;
        }
        shown = status;
        boolean isEnabled = TlsPolicy.parse(status.mode()) != TlsPolicy.DISABLED;
        List<Row> rows = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        status.authorities().forEach(authority -> rows.add(new Row("", "", authority)));
        for (TlsStatus.NodeCertificates node : status.nodes()) {
            node.certificates().forEach(each -> rows.add(new Row(node.node(), node.mode(), each)));
            if (!node.problem().isEmpty()) {
                warnings.add(
                        getTranslation(
                                "tls.problem",
                                node.node(),
                                ErrorMessages.translate(node.problem())));
            }
        }
        if (isEnabled && !status.unreported().isEmpty()) {
            warnings.add(getTranslation("tls.unreported", String.join(", ", status.unreported())));
        }
        summary.setText(getTranslation("tls.mode." + status.mode()));
        showRoutes(status);
        problems.setText(String.join("; ", warnings));
        problems.setVisible(!warnings.isEmpty());
        download.setVisible(!status.trustPem().isEmpty());
        prepare.setEnabled(isEnabled);
        activate.setEnabled(isEnabled && status.authorities().size() > 1);
        grid.setItems(rows);
        grid.recalculateColumnWidths();
    }

    private void showRoutes(TlsStatus status) {
        List<String> states =
                status.nodes().stream()
                        .filter(node -> !node.routeExchange().equals(RouteEncryption.NONE.label()))
                        .map(node ->
                                getTranslation("tls.routes." + node.routeExchange(), node.node()))
                        .toList();
        routes.setText(getTranslation("tls.routes", String.join("; ", states)));
        routes.setVisible(!states.isEmpty());
    }

    private DownloadResponse authorities() {
        byte[] pem = shown.trustPem().getBytes(StandardCharsets.US_ASCII);
        return new DownloadResponse(
                new ByteArrayInputStream(pem), "ca.pem", "application/x-pem-file", pem.length);
    }

    private void changeMode() {
        RadioButtonGroup<String> mode = new RadioButtonGroup<>();
        mode.setId("mode");
        mode.setItems(Stream.of(TlsPolicy.values()).map(TlsPolicy::label).toList());
        mode.setItemLabelGenerator(each -> getTranslation("tls.mode." + each));
        mode.addThemeName("vertical");
        mode.setValue(shown.mode());
        new Form(this, getTranslation("button.tls-mode"))
                .with(mode, new Paragraph(getTranslation("tls.modeHelp")))
                .open(
                        "button.save",
                        () -> show(operator().feature(TlsActions.class).setMode(mode.getValue())));
    }

    private void prepare() {
        TextArea pem = new TextArea(getTranslation("tls.import"));
        pem.setId("pem");
        pem.setMaxRows(8);
        PasswordField passphrase = new PasswordField(getTranslation("tls.passphrase"));
        passphrase.setId("passphrase");
        passphrase.setAutocomplete(Autocomplete.NEW_PASSWORD);
        new Form(this, getTranslation("button.prepare-ca"))
                .with(new Paragraph(getTranslation("tls.prepareHelp")), pem, passphrase)
                .open(
                        "button.save",
                        () ->
                                show(
                                        operator()
                                                .feature(TlsActions.class)
                                                .prepareAuthority(
                                                        pem.getValue(), passphrase.getValue())));
    }

    private void activate() {
        confirm(
                "activate-ca",
                getTranslation("tls.activate"),
                getTranslation("tls.activateHelp"),
                () -> show(operator().feature(TlsActions.class).activateAuthority()));
    }
}
