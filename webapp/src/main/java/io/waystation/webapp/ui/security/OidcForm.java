package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.component.textfield.TextFieldBase;

import io.waystation.management.security.oidc.OidcConfiguration;
import io.waystation.management.security.oidc.OidcConfiguration.OidcState;
import io.waystation.management.security.oidc.OidcSettings;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.WholeNumberField;
import io.waystation.webapp.ui.component.TestReportList;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** The dialog that edits and tests the OpenID Connect settings. */
final class OidcForm {
    private static final int CA_ROWS_MAX = 3;

    private final ConsoleView view;
    private final String redirectUri;
    private final Checkbox enabled;
    private final Checkbox isPublic;
    private final TextField issuer;
    private final TextField clientId;
    private final PasswordField secret;
    private final TextField displayName;
    private final TextField scopes;
    private final TextField usernameClaim;
    private final TextField rolesClaim;
    private final RoleMappingFields roles;
    private final TextField audience;
    private final IntegerField tokenAge;
    private final TextArea authorities;
    private final PasswordField accessToken;
    private final TestReportList report = new TestReportList("oidc-report");

    /** Creates the dialog; its test checks that {@code redirectUri} is registered. */
    OidcForm(ConsoleView view, OidcState state, String redirectUri) {
        this.view = view;
        this.redirectUri = redirectUri;
        OidcSettings saved = Objects.requireNonNullElse(state.settings(), OidcSettings.DEFAULTS);
        enabled = checkbox("enabled", saved.enabled());
        issuer = field(new TextField(), "issuer", saved.issuer());
        clientId = field(new TextField(), "client-id", saved.clientId());
        secret = field(new PasswordField(), "secret", "");
        secret.setAutocomplete(Autocomplete.NEW_PASSWORD);
        secret.setPlaceholder(state.hasClientSecret() ? view.getTranslation("oidc.saved") : "");
        isPublic = checkbox("public", state.settings() != null && !state.hasClientSecret());
        isPublic.addValueChangeListener(event -> secret.setEnabled(!event.getValue()));
        secret.setEnabled(!isPublic.getValue());
        displayName = field(new TextField(), "name", saved.displayName());
        scopes = field(new TextField(), "scopes", saved.scopes());
        usernameClaim = field(new TextField(), "username-claim", saved.usernameClaim());
        rolesClaim = field(new TextField(), "roles-claim", saved.rolesClaim());
        roles = new RoleMappingFields("oidc", saved.roles());
        audience = field(new TextField(), "audience", saved.audience());
        tokenAge = field(new WholeNumberField(), "token-age", saved.tokenAgeMinutesMax());
        authorities = field(new TextArea(), "ca", saved.caCertificates());
        authorities.setMaxRows(CA_ROWS_MAX);
        accessToken = field(new PasswordField(), "access-token", "");
        accessToken.setAutocomplete(Autocomplete.NEW_PASSWORD);
    }

    private <V, F extends TextFieldBase<?, V>> F field(F field, String name, V value) {
        field.setId("oidc-" + name);
        field.setLabel(view.getTranslation("oidc." + name));
        field.setHelperText(view.getTranslation("oidc." + name + ".help"));
        field.setValue(value);
        return field;
    }

    private Checkbox checkbox(String name, boolean value) {
        Checkbox checkbox = new Checkbox(view.getTranslation("oidc." + name), value);
        checkbox.setId("oidc-" + name);
        return checkbox;
    }

    void open() {
        Component test = view.button("test-oidc", this::test);
        new Form(view, "OpenID Connect")
                .extraWide()
                .with(
                        Panel.row(enabled, isPublic),
                        Panel.row(issuer, clientId, secret),
                        Panel.row(scopes, usernameClaim, rolesClaim),
                        roles,
                        Panel.row(displayName, audience, tokenAge),
                        Panel.row(authorities, accessToken),
                        test,
                        report)
                .requireRange(tokenAge, 1, OidcSettings.TOKEN_AGE_MINUTES_LIMIT)
                .open(
                        "button.save",
                        () -> view.operator().feature(OidcConfiguration.class).save(value()));
    }

    private void test() {
        OidcConfiguration oidc = view.operator().feature(OidcConfiguration.class);
        OidcSettings settings = value();
        String token = accessToken.getValue();
        report.run(view, () -> oidc.test(settings, redirectUri, token));
    }

    private OidcSettings value() {
        return new OidcSettings(
                enabled.getValue(),
                displayName.getValue(),
                issuer.getValue(),
                clientId.getValue(),
                newSecret(),
                scopes.getValue(),
                usernameClaim.getValue(),
                rolesClaim.getValue(),
                roles.value(),
                audience.getValue(),
                tokenAge.getOptionalValue().orElse(0),
                authorities.getValue());
    }

    /** Returns the secret to save, or null to keep the saved one. */
    private @Nullable String newSecret() {
        if (isPublic.getValue()) {
            return "";
        }
        return secret.getValue().isBlank() ? null : secret.getValue();
    }
}
