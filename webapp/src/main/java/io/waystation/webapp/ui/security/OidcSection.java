package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Pre;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.server.VaadinServletRequest;

import io.waystation.management.security.oidc.OidcConfiguration;
import io.waystation.management.security.oidc.OidcConfiguration.OidcState;
import io.waystation.management.security.oidc.OidcSettings;
import io.waystation.management.security.oidc.OpenIdConnect;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.component.CopyButton;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the OpenID Connect provider and the redirect URIs to register there. */
final class OidcSection extends Div implements SignInView.Section {
    private static final long serialVersionUID = 1;

    private final ConsoleView view;
    private final Paragraph summary = new Paragraph();
    private final Pre redirectUris = new Pre();
    private final Button remove;

    /** The redirect URI of the address that this browser uses, which may be a proxy's. */
    private final String ownRedirectUri =
            Links.consoleUrl(VaadinServletRequest.getCurrent()) + OpenIdConnect.CALLBACK_PATH;

    OidcSection(ConsoleView view) {
        this.view = view;
        setWidthFull();
        summary.setId("oidc-summary");
        redirectUris.setId("oidc-redirect-uris");
        remove = view.button("remove-oidc", this::confirmRemoval);
        add(
                new Panel(
                        "OpenID Connect",
                        summary,
                        new Paragraph(getTranslation("oidc.redirectUris")),
                        redirectUris,
                        new HorizontalLayout(
                                view.button("configure-oidc", this::configure),
                                new CopyButton(redirectUris),
                                remove)));
    }

    private OidcConfiguration oidc() {
        return view.operator().feature(OidcConfiguration.class);
    }

    private void configure() {
        new OidcForm(view, oidc().read(), ownRedirectUri).open();
    }

    private void confirmRemoval() {
        view.confirm(
                "remove",
                getTranslation("oidc.remove"),
                getTranslation("oidc.removeHelp"),
                () -> {
                    oidc().remove();
                    refresh();
                });
    }

    @Override
    public void refresh() {
        OidcState state = oidc().read();
        OidcSettings settings = state.settings();
        remove.setVisible(settings != null);
        summary.setText(settings == null ? getTranslation("oidc.none") : describe(settings));
        redirectUris.setText(
                Stream.concat(Stream.of(ownRedirectUri), state.redirectUris().stream())
                        .distinct()
                        .collect(Collectors.joining("\n")));
    }

    private String describe(OidcSettings settings) {
        String key =
                !settings.enabled()
                        ? "oidc.off"
                        : settings.audience().isEmpty() ? "oidc.console" : "oidc.consoleAndApi";
        return getTranslation(key, settings.issuer(), settings.clientId());
    }
}
