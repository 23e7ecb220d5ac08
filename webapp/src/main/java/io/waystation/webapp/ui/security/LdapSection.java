package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;

import io.waystation.management.security.directory.DirectorySettings;
import io.waystation.management.security.directory.LdapSignIn;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.Status;
import io.waystation.webapp.ui.component.TestReportList;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** Shows, changes and tests the LDAP sign-in settings. */
final class LdapSection extends Div implements SignInView.Section {
    private static final long serialVersionUID = 1;

    private final ConsoleView view;
    private final Paragraph summary = new Paragraph();
    private final TestReportList report = new TestReportList("ldap-stored-report");
    private final Button test;
    private final Button remove;
    private transient @Nullable DirectorySettings shown;

    LdapSection(ConsoleView view) {
        this.view = view;
        setId("ldap");
        setWidthFull();
        test = button("ldap-test-stored", "test", this::testStored);
        remove = view.button("ldap-remove", this::remove);
        add(
                new Panel(
                        getTranslation("ldap.title"),
                        summary,
                        new HorizontalLayout(
                                button("ldap-configure", "configure", this::configure),
                                test,
                                remove),
                        report));
    }

    private Button button(String id, String text, Runnable onClick) {
        Button button = view.button(text, onClick);
        button.setId(id);
        return button;
    }

    private LdapSignIn ldap() {
        return view.operator().feature(LdapSignIn.class);
    }

    private void testStored() {
        LdapSignIn ldap = ldap();
        report.run(view, () -> ldap.test(null, "", ""));
    }

    private void configure() {
        DirectorySettings seen = shown;
        LdapFields fields =
                new LdapFields(Objects.requireNonNullElse(seen, DirectorySettings.BLANK));
        TestReportList result = new TestReportList("ldap-report");
        Button testFields = button("ldap-test", "test", () -> test(fields, result));
        new Form(view, getTranslation("ldap.title"))
                .extraWide()
                .with(fields, fields.testRow(testFields), result)
                .open("button.save", () -> ldap().save(seen, fields.value()));
    }

    private void test(LdapFields fields, TestReportList result) {
        LdapSignIn ldap = ldap();
        DirectorySettings settings = fields.value();
        String name = fields.testName();
        String password = fields.testPassword();
        result.run(view, () -> ldap.test(settings, name, password));
    }

    private void remove() {
        view.confirm(
                "remove",
                getTranslation("ldap.remove"),
                getTranslation("ldap.removeHelp"),
                () -> {
                    ldap().remove();
                    refresh();
                });
    }

    @Override
    public void refresh() {
        DirectorySettings settings = ldap().read().orElse(null);
        shown = settings;
        test.setVisible(settings != null);
        remove.setVisible(settings != null);
        report.removeAll();
        summary.removeAll();
        if (settings == null) {
            summary.add(Status.NEUTRAL.badge(getTranslation("ldap.none")));
            return;
        }
        summary.add(
                settings.enabled()
                        ? Status.INFO.badge(getTranslation("ldap.on"))
                        : Status.NEUTRAL.badge(getTranslation("ldap.off")),
                new Span(" " + String.join(", ", settings.servers())));
    }
}
