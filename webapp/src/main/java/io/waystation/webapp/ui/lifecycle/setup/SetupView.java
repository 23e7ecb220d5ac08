package io.waystation.webapp.ui.lifecycle.setup;

import com.vaadin.flow.component.Key;
import com.vaadin.flow.component.Text;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.H1;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.BeforeEnterObserver;
import com.vaadin.flow.router.HasDynamicTitle;
import com.vaadin.flow.router.Route;
import com.vaadin.flow.router.RouterLink;

import io.waystation.management.ManagementException;
import io.waystation.management.lifecycle.setup.NodeSetup;
import io.waystation.management.security.secrets.Secrets;
import io.waystation.management.security.secrets.SecretsStatus;
import io.waystation.management.service.Management;
import io.waystation.webapp.ui.Clicks;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.HelpLink;

import java.util.stream.Stream;

/**
 * The first-start page, which creates the administrator account after checking the node's setup
 * code.
 */
@Route("setup")
public final class SetupView extends VerticalLayout
        implements BeforeEnterObserver, HasDynamicTitle {

    private static final long serialVersionUID = 1;

    private final TextField code = new TextField(getTranslation("setup.code"));
    private final TextField name = new TextField(getTranslation("setup.name"));
    private final PasswordField password = new PasswordField(getTranslation("setup.password"));
    private final PasswordField confirmation = new PasswordField(getTranslation("setup.again"));
    private final PasswordField passphrase =
            new PasswordField(getTranslation("secrets.passphrase"));
    private final PasswordField repeated = new PasswordField(getTranslation("secrets.repeat"));
    private final Paragraph problem = new Paragraph();

    public SetupView() {
        addClassName("door");
        Management management = CurrentUser.management();
        Paragraph node =
                new Paragraph(
                        getTranslation(
                                "setup.node",
                                management.nodeId(),
                                management.zone(),
                                management.installation().name()));
        RouterLink join = new RouterLink(getTranslation("setup.join"), JoinView.class);
        join.setId("join-cluster");
        Paragraph joinInstead =
                new Paragraph(new Text(getTranslation("setup.joinHelp") + " "), join);
        joinInstead.setVisible(management.isStandalone());
        code.setId("code");
        code.setHelperText(getTranslation("setup.help", SetupCommand.of(management)));
        // A link passes the code in its fragment, which reaches no log or proxy.
        getElement()
                .executeJs(
                        "const code = location.hash.slice(1); if (code)"
                            + " history.replaceState(history.state, '', location.pathname); return"
                            + " code")
                .then(
                        String.class,
                        linked -> {
                            if (!linked.isEmpty()) {
                                code.setValue(linked);
                                password.focus();
                            }
                        });
        code.setAutofocus(true);
        name.setId("name");
        name.setValue("admin");
        password.setId("password");
        password.setHelperText(getTranslation("setup.passwordHelp"));
        confirmation.setId("again");
        passphrase.setId("passphrase");
        passphrase.setHelperText(
                getTranslation("setup.passphraseHelp", Secrets.PASSPHRASE_CHARS_MIN));
        repeated.setId("repeated");
        problem.setId("problem");
        problem.addClassName("problem");
        problem.getElement().setAttribute("role", "alert");
        Button submit = new Button(getTranslation("setup.submit"), Clicks.once(this::setUp));
        submit.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        submit.addClickShortcut(Key.ENTER);
        submit.setId("submit");
        add(
                new H1(getTranslation("setup.title")),
                node,
                unattendedFailure(management.setupFailure()),
                joinInstead,
                code,
                name,
                password,
                confirmation,
                passphrase,
                repeated,
                submit,
                new HelpLink("start/first-cluster.md"),
                problem);
    }

    private Paragraph unattendedFailure(String cause) {
        Paragraph notice = new Paragraph(getTranslation("setup.failed", cause));
        notice.setId("unattended-failure");
        notice.addClassName("problem");
        notice.setVisible(!cause.isEmpty());
        return notice;
    }

    private void setUp() {
        problem.setText("");
        Stream.of(code, name, password, confirmation, passphrase, repeated)
                .forEach(field -> field.setInvalid(false));
        if (!password.getValue().equals(confirmation.getValue())) {
            ErrorMessages.show(confirmation, getTranslation("setup.different"));
            return;
        }
        if (!passphrase.getValue().equals(repeated.getValue())) {
            ErrorMessages.show(repeated, getTranslation("secrets.mismatch"));
            return;
        }
        try {
            if (!passphrase.isEmpty()) {
                Secrets.checkLength(passphrase.getValue(), Secrets.PASSPHRASE_CHARS_MIN);
            }
            CurrentUser.signIn(
                    CurrentUser.management()
                            .setUp(
                                    code.getValue(),
                                    name.getValue(),
                                    password.getValue(),
                                    CurrentUser.remoteAddress()));
            if (!passphrase.isEmpty()) {
                SecretsStatus _ =
                        CurrentUser.operator()
                                .feature(Secrets.class)
                                .setPassphrase(passphrase.getValue());
            }
            boolean isStandalone = CurrentUser.operator().feature(NodeSetup.class).isStandalone();
            getUI().ifPresent(ui -> ui.navigate(isStandalone ? "guide" : "welcome"));
        } catch (ManagementException e) {
            if (e.reason() == ManagementException.Reason.WRONG_SECRET) {
                ErrorMessages.show(code, getTranslation("setup.wrongCode"));
            } else if (ErrorMessages.showAtField(this, e).isEmpty()) {
                problem.setText(ErrorMessages.text(this, e));
            }
        }
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        if (!CurrentUser.management().needsSetUp()) {
            event.forwardTo(LoginView.class);
        }
    }

    @Override
    public String getPageTitle() {
        return getTranslation("setup.title");
    }
}
