package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.component.textfield.TextFieldBase;

import io.waystation.management.security.syslog.AuditForwarding;
import io.waystation.management.security.syslog.SyslogFraming;
import io.waystation.management.security.syslog.SyslogRequest;
import io.waystation.management.security.syslog.SyslogSettings;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.WholeNumberField;
import io.waystation.webapp.ui.component.TestReportList;

import java.util.Objects;

/** The dialog that tests and saves the syslog receiver. */
final class SyslogForm {
    private static final int PORT_MAX = 65_535;

    private final ConsoleView view;
    private final Checkbox enabled = new Checkbox();
    private final TextField host = new TextField();
    private final IntegerField port = new WholeNumberField();
    private final Select<SyslogFraming> framing = new Select<>();
    private final TextField serverName = new TextField();
    private final TextArea authorities = pemField();
    private final TextArea certificate = pemField();
    private final TextArea key = pemField();
    private final Checkbox resend = new Checkbox();
    private final TestReportList report = new TestReportList("syslog-report");

    SyslogForm(ConsoleView view, SyslogSettings stored) {
        this.view = view;
        enabled.setId("syslog-enabled");
        enabled.setLabel(view.getTranslation("syslog.enabled"));
        enabled.setValue(stored.enabled() || stored.host().isEmpty());
        host.setId("syslog-host");
        host.setLabel(view.getTranslation("syslog.host"));
        host.setValue(stored.host());
        port.setId("syslog-port");
        port.setLabel(view.getTranslation("syslog.port"));
        port.setValue(stored.port());
        framing.setId("syslog-framing");
        framing.setLabel(view.getTranslation("syslog.framing"));
        framing.setHelperText(view.getTranslation("syslog.framing.help"));
        framing.setItems(SyslogFraming.values());
        framing.setItemLabelGenerator(each -> view.getTranslation("syslog.framing." + each));
        framing.setValue(stored.framing());
        configure(serverName, "syslog-name", "syslog.serverName", stored.serverName());
        configure(authorities, "syslog-authorities", "syslog.authorities", stored.authorities());
        configure(
                certificate,
                "syslog-certificate",
                "syslog.certificate",
                stored.clientCertificate());
        configure(key, "syslog-key", "syslog.key", "");
        resend.setId("syslog-resend");
        resend.setLabel(view.getTranslation("syslog.resend"));
        resend.setHelperText(view.getTranslation("syslog.resend.help"));
    }

    private static TextArea pemField() {
        TextArea field = new TextArea();
        field.setMaxRows(3);
        field.setAutocomplete(Autocomplete.OFF);
        // Some browsers send the text to a server for spell checking.
        field.getElement().setAttribute("spellcheck", "false");
        return field;
    }

    private void configure(TextFieldBase<?, String> field, String id, String label, String value) {
        field.setId(id);
        field.setLabel(view.getTranslation(label));
        field.setHelperText(view.getTranslation(label + ".help"));
        field.setValue(value);
    }

    void open() {
        FormLayout fields =
                new FormLayout(
                        host,
                        port,
                        framing,
                        serverName,
                        authorities,
                        certificate,
                        key,
                        enabled,
                        resend);
        new Form(view, view.getTranslation("syslog.form"))
                .wide()
                .with(fields, new Div(view.button("test-syslog", this::test)), report)
                .require(host)
                .requireRange(port, 1, PORT_MAX)
                .open(
                        "syslog.save",
                        () -> view.operator().feature(AuditForwarding.class).change(request()));
    }

    private void test() {
        AuditForwarding forwarding = view.operator().feature(AuditForwarding.class);
        SyslogRequest request = request();
        report.run(view, () -> forwarding.test(request));
    }

    private SyslogRequest request() {
        return new SyslogRequest(
                enabled.getValue(),
                host.getValue(),
                Objects.requireNonNullElse(port.getValue(), 0),
                serverName.getValue(),
                authorities.getValue(),
                certificate.getValue(),
                key.getValue(),
                framing.getValue(),
                resend.getValue());
    }
}
