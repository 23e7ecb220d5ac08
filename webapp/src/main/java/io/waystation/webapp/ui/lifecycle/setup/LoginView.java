package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.Key;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.H1;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.BeforeEnterObserver;
import com.vaadin.flow.router.HasDynamicTitle;
import com.vaadin.flow.router.Location;
import com.vaadin.flow.router.Route;

import io.waystation.management.ManagementException;
import io.waystation.management.security.oidc.OidcException;
import io.waystation.webapp.ui.Clicks;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.HelpLink;
import io.waystation.webapp.ui.InstallationLabel;
import io.waystation.webapp.ui.Links;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** The sign-in page. Forwards to {@link SetupView} while no user exists. */
@Route("login")
public final class LoginView extends VerticalLayout
        implements BeforeEnterObserver, HasDynamicTitle {

    private static final long serialVersionUID = 1;

    private final TextField name = new TextField(getTranslation("login.name"));
    private final PasswordField password = new PasswordField(getTranslation("login.password"));
    private final Paragraph problem = new Paragraph();

    public LoginView() {
        addClassName("door");
        Button submit = new Button(getTranslation("login.submit"), Clicks.once(this::signIn));
        submit.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        submit.addClickShortcut(Key.ENTER);
        name.setId("name");
        name.setAutofocus(true);
        name.setAutocomplete(Autocomplete.USERNAME);
        password.setId("password");
        password.setAutocomplete(Autocomplete.CURRENT_PASSWORD);
        submit.setId("submit");
        problem.setId("problem");
        problem.addClassName("problem");
        problem.getElement().setAttribute("role", "alert");
        add(new H1("Waystation"), new InstallationLabel(), name, password, submit);
        CurrentUser.management().openIdConnect().displayName().ifPresent(this::addOidcButton);
        add(new HelpLink("tasks/accounts.md#lost-password"), problem);
    }

    private void addOidcButton(String provider) {
        Button button =
                new Button(
                        provider.isEmpty()
                                ? getTranslation("login.oidc")
                                : getTranslation("login.oidcNamed", provider),
                        Clicks.once(() ->
                                UI.getCurrent()
                                        .getPage()
                                        .setLocation(
                                                Links.OIDC_START
                                                        + "?"
                                                        + Links.NEXT_PAGE
                                                        + "="
                                                        + URLEncoder.encode(
                                                                Links.requested(UI.getCurrent()),
                                                                StandardCharsets.UTF_8))));
        button.setId("oidc");
        add(button);
    }

    /** Shows only texts of this console, because anybody can write the URL. */
    private void showOidcFailure(String kind) {
        Stream.of(OidcException.Kind.values())
                .filter(known -> known.name().equals(kind))
                .forEach(known -> problem.setText(getTranslation("login.oidc." + known)));
    }

    private void signIn() {
        try {
            CurrentUser.signIn(
                    CurrentUser.management()
                            .signIn(
                                    name.getValue(),
                                    password.getValue(),
                                    CurrentUser.remoteAddress()));
            getUI().ifPresent(ui -> {
                Location page = new Location(Links.requested(ui));
                ui.navigate(page.getPath(), page.getQueryParameters());
            });
        } catch (ManagementException e) {
            password.clear();
            problem.setText(
                    switch (e.reason()) {
                        case WRONG_SECRET, LOCKED -> getTranslation("login." + e.reason());
                        default -> ErrorMessages.text(this, e);
                    });
        }
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        if (CurrentUser.management().needsSetUp()) {
            event.forwardTo(SetupView.class);
        } else if (CurrentUser.operatorOrNull() != null) {
            event.forwardTo(Links.OVERVIEW);
        }
        event.getLocation()
                .getQueryParameters()
                .getSingleParameter(Links.OIDC_FAILURE)
                .ifPresent(this::showOidcFailure);
    }

    @Override
    public String getPageTitle() {
        return InstallationLabel.pageTitle(this, getTranslation("login.title"));
    }
}
