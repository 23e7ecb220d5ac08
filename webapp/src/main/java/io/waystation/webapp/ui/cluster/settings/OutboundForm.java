package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.component.textfield.TextFieldBase;

import io.waystation.management.core.outbound.OutboundRequest;
import io.waystation.management.core.outbound.OutboundSettings;
import io.waystation.management.core.outbound.OutboundSettings.OutboundStatus;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.component.TestReportList;

/** The dialog that tests and saves the proxy and the company's CAs. */
final class OutboundForm {
    private final ConsoleView view;
    private final TextField proxy = new TextField();
    private final TextField bypass = new TextField();
    private final TextField user = new TextField();
    private final PasswordField password = new PasswordField();
    private final TextArea authorities = new TextArea();
    private final TextField url = new TextField();
    private final TestReportList report = new TestReportList("outbound-report");

    OutboundForm(ConsoleView view, OutboundStatus stored) {
        this.view = view;
        configure(proxy, "proxy", stored.proxy());
        configure(bypass, "bypass", stored.bypass());
        configure(user, "user", stored.user());
        configure(password, "password", "");
        configure(authorities, "authorities", stored.authorities());
        configure(url, "url", "");
        password.setAutocomplete(Autocomplete.NEW_PASSWORD);
        authorities.setMaxRows(3);
    }

    private void configure(TextFieldBase<?, String> field, String name, String value) {
        field.setId("outbound-" + name);
        field.setLabel(view.getTranslation("outbound." + name));
        field.setHelperText(view.getTranslation("outbound." + name + ".help"));
        field.setValue(value);
    }

    void open() {
        OutboundSettings settings = view.operator().feature(OutboundSettings.class);
        new Form(view, view.getTranslation("outbound.title"))
                .wide()
                .with(
                        new FormLayout(proxy, bypass, user, password, authorities, url),
                        new Div(view.button("test-outbound", () -> test(settings))),
                        report)
                .open("outbound.save", () -> settings.change(request()));
    }

    private void test(OutboundSettings settings) {
        String server = url.getValue();
        OutboundRequest request = request();
        report.run(view, () -> settings.test(server, request));
    }

    private OutboundRequest request() {
        return new OutboundRequest(
                proxy.getValue(),
                user.getValue(),
                password.getValue(),
                bypass.getValue(),
                authorities.getValue());
    }
}
