package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.HasHelper;
import com.vaadin.flow.component.HasLabel;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.security.directory.DirectorySettings;
import io.waystation.management.security.directory.DirectorySettings.Kind;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.WholeNumberField;

import java.util.List;
import java.util.Objects;

/** The input fields for {@link DirectorySettings}, and for the user with which to test them. */
final class LdapFields extends Div {
    private static final long serialVersionUID = 1;

    private final Checkbox enabled = field(new Checkbox(), "enabled");
    private final Select<Kind> kind = field(new Select<>(), "kind");
    private final IntegerField timeout = field(new WholeNumberField(), "timeout");
    private final TextArea servers = withHelp(new TextArea(), "servers");
    private final TextArea ca = withHelp(new TextArea(), "ca");
    private final TextField bindDn = withHelp(new TextField(), "bind-dn");
    private final PasswordField bindPassword = field(new PasswordField(), "bind-password");
    private final TextField userBase = field(new TextField(), "user-base");
    private final TextField userAttribute = field(new TextField(), "user-attribute");
    private final TextField userFilter = field(new TextField(), "user-filter");
    private final TextField groupBase = withHelp(new TextField(), "group-base");
    private final TextField testName = field(new TextField(), "test-name");
    private final PasswordField testPassword = field(new PasswordField(), "test-password");
    private final RoleMappingFields roles;
    private final boolean hasStoredPassword;

    LdapFields(DirectorySettings settings) {
        roles = new RoleMappingFields("ldap", settings.roles());
        hasStoredPassword = !settings.bindPassword().isEmpty();
        configureFields();
        show(settings);
        add(
                enabled,
                Panel.row(kind, servers, ca),
                Panel.row(bindDn, bindPassword, timeout),
                Panel.row(userBase, userAttribute, userFilter),
                Panel.row(groupBase),
                roles);
    }

    private <F extends Component & HasLabel> F field(F field, String name) {
        field.setId("ldap-" + name);
        field.setLabel(getTranslation("ldap." + name));
        return field;
    }

    private <F extends Component & HasLabel & HasHelper> F withHelp(F field, String name) {
        field.setHelperText(getTranslation("ldap." + name + ".help"));
        return field(field, name);
    }

    private void configureFields() {
        kind.setItems(Kind.values());
        kind.setItemLabelGenerator(each -> getTranslation("ldap.kind." + each));
        kind.addValueChangeListener(event -> {
            userAttribute.setPlaceholder(event.getValue().userAttribute());
            userFilter.setPlaceholder(event.getValue().userFilter());
        });
        servers.setPlaceholder("ldaps://ldap1.example.com");
        ca.setMaxRows(3);
        userBase.setPlaceholder("ou=people,dc=example,dc=com");
        groupBase.setPlaceholder("ou=groups,dc=example,dc=com");
        bindDn.setAutocomplete(Autocomplete.OFF);
        testName.setAutocomplete(Autocomplete.OFF);
        bindPassword.setAutocomplete(Autocomplete.NEW_PASSWORD);
        testPassword.setAutocomplete(Autocomplete.NEW_PASSWORD);
        if (hasStoredPassword) {
            bindPassword.setHelperText(getTranslation("ldap.bind-password.help"));
        }
    }

    private void show(DirectorySettings settings) {
        enabled.setValue(settings.enabled());
        kind.setValue(settings.kind());
        timeout.setValue(settings.timeoutMs());
        servers.setValue(String.join("\n", settings.servers()));
        ca.setValue(settings.caCertificate());
        bindDn.setValue(settings.bindDn());
        userBase.setValue(settings.userBase());
        userAttribute.setValue(settings.userAttribute());
        userFilter.setValue(settings.userFilter());
        groupBase.setValue(settings.groupBase());
    }

    Component testRow(Button test) {
        Div row = Panel.row(testName, testPassword, new Div(test));
        row.getStyle().set("align-items", "end");
        return row;
    }

    String testName() {
        return testName.getValue();
    }

    String testPassword() {
        return testPassword.getValue();
    }

    DirectorySettings value() {
        return new DirectorySettings(
                enabled.getValue(),
                kind.getValue(),
                List.of(servers.getValue().split("[\\s,]+", -1)),
                ca.getValue(),
                bindDn.getValue(),
                hasStoredPassword && bindPassword.isEmpty()
                        ? DirectorySettings.HIDDEN
                        : bindPassword.getValue(),
                userBase.getValue(),
                userAttribute.getValue(),
                userFilter.getValue(),
                groupBase.getValue(),
                roles.value(),
                Objects.requireNonNullElse(timeout.getValue(), 0));
    }
}
