package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.component.textfield.TextFieldBase;

import io.waystation.management.monitoring.alert.TeamWebHook;
import io.waystation.management.monitoring.alert.TeamWebHooks;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;

/** The dialog that sets and tests a limited role's webhook. Callers must hold the session lock. */
record RoleWebHookForm(ConsoleView view, String role) {
    void open() {
        TeamWebHooks webHooks = view.operator().feature(TeamWebHooks.class);
        TeamWebHook current = webHooks.get(role);
        TextField url = fill(new TextField(), "WEB_HOOK", current.url());
        url.setHelperText(view.getTranslation("roles.webHookHelp"));
        TextField format = fill(new TextField(), "WEB_HOOK_FORMAT", current.format());
        PasswordField secret = fill(new PasswordField(), "WEB_HOOK_SECRET", current.secret());
        secret.setAutocomplete(Autocomplete.NEW_PASSWORD);
        Button test =
                view.button(
                        "test-notification",
                        () ->
                                view.inBackground(
                                        () -> webHooks.test(role),
                                        view.getTranslation("settings.tested")));
        test.setVisible(!current.url().isEmpty());
        new Form(view, view.getTranslation("roles.webHook", role))
                .wide()
                .with(url, format, secret, test)
                .open(
                        "button.save",
                        () ->
                                webHooks.put(
                                        role,
                                        url.getValue().strip(),
                                        format.getValue().strip(),
                                        secret.getValue().strip()));
    }

    private <F extends TextFieldBase<?, String>> F fill(F field, String setting, String value) {
        field.setId(setting);
        field.setLabel(view.getTranslation("setting." + setting));
        field.setHelperText(view.getTranslation("setting." + setting + ".help"));
        field.setValue(value);
        return field;
    }
}
