package io.waystation.webapp.ui;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.applayout.AppLayout;
import com.vaadin.flow.component.applayout.DrawerToggle;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.page.ColorScheme;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.sidenav.SideNav;
import com.vaadin.flow.component.sidenav.SideNavItem;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.BeforeEnterObserver;
import com.vaadin.flow.router.RouterLink;
import com.vaadin.flow.server.VaadinSession;

import io.waystation.management.auth.Users;
import io.waystation.management.metrics.Diagnostics;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.cluster.BrokerGroupsView;
import io.waystation.webapp.ui.cluster.ConfigurationView;
import io.waystation.webapp.ui.cluster.NodesView;
import io.waystation.webapp.ui.cluster.PluginsView;
import io.waystation.webapp.ui.cluster.ZonesView;
import io.waystation.webapp.ui.data.BackupsView;
import io.waystation.webapp.ui.data.QuarantineView;
import io.waystation.webapp.ui.jms.JmsView;
import io.waystation.webapp.ui.messaging.GroupsView;
import io.waystation.webapp.ui.messaging.MessagesView;
import io.waystation.webapp.ui.messaging.TopicsView;
import io.waystation.webapp.ui.monitoring.ChartsView;
import io.waystation.webapp.ui.monitoring.LogView;
import io.waystation.webapp.ui.monitoring.OverviewView;
import io.waystation.webapp.ui.monitoring.SettingsView;
import io.waystation.webapp.ui.security.AccountView;
import io.waystation.webapp.ui.security.ApiTokensView;
import io.waystation.webapp.ui.security.AuditView;
import io.waystation.webapp.ui.security.ClientUsersView;
import io.waystation.webapp.ui.security.SessionsView;
import io.waystation.webapp.ui.security.UsersView;
import io.waystation.webapp.ui.setup.LoginView;
import io.waystation.webapp.ui.site.SitesView;

import java.util.Locale;

/** Frame of all views; lets in only who is signed in. */
public final class MainLayout extends AppLayout implements BeforeEnterObserver {

    private static final long serialVersionUID = 1;

    public MainLayout() {
        Operator operator = CurrentUser.ifAny();
        if (operator == null) {
            return;
        }
        Span title = new Span("Waystation");
        title.addClassName("brand");
        Span node = new Span(CurrentUser.management().nodeId());
        node.addClassName("node");
        HorizontalLayout right =
                new HorizontalLayout(language(), colours(), account(operator), signOut());
        right.setAlignItems(FlexComponent.Alignment.CENTER);
        right.addClassName("right");
        addToNavbar(new DrawerToggle(), title, node, right);
        addToDrawer(views(operator));
    }

    private SideNav views(Operator operator) {
        SideNav views = new SideNav();
        views.addItem(new SideNavItem(getTranslation("overview.title"), OverviewView.class));
        views.addItem(new SideNavItem(getTranslation("charts.title"), ChartsView.class));
        views.addItem(
                new SideNavItem(getTranslation("brokerGroups.title"), BrokerGroupsView.class));
        views.addItem(new SideNavItem(getTranslation("nodes.title"), NodesView.class));
        views.addItem(new SideNavItem(getTranslation("zones.title"), ZonesView.class));
        views.addItem(new SideNavItem(getTranslation("sites.title"), SitesView.class));
        if (operator.may(Diagnostics.SEE_LOG)) {
            views.addItem(new SideNavItem(getTranslation("log.title"), LogView.class));
        }
        views.addItem(
                new SideNavItem(getTranslation("configuration.title"), ConfigurationView.class));
        views.addItem(new SideNavItem(getTranslation("backups.title"), BackupsView.class));
        views.addItem(new SideNavItem(getTranslation("quarantine.title"), QuarantineView.class));
        views.addItem(new SideNavItem(getTranslation("topics.title"), TopicsView.class));
        views.addItem(new SideNavItem(getTranslation("groups.title"), GroupsView.class));
        views.addItem(new SideNavItem(getTranslation("messages.title"), MessagesView.class));
        views.addItem(new SideNavItem(getTranslation("jms.title"), JmsView.class));
        views.addItem(new SideNavItem(getTranslation("plugins.title"), PluginsView.class));
        if (operator.may(Users.SEE_USERS)) {
            views.addItem(new SideNavItem(getTranslation("users.title"), UsersView.class));
            views.addItem(
                    new SideNavItem(getTranslation("clientUsers.title"), ClientUsersView.class));
            views.addItem(new SideNavItem(getTranslation("sessions.title"), SessionsView.class));
            views.addItem(new SideNavItem(getTranslation("tokens.title"), ApiTokensView.class));
            views.addItem(new SideNavItem(getTranslation("audit.title"), AuditView.class));
            views.addItem(new SideNavItem(getTranslation("settings.title"), SettingsView.class));
        }
        return views;
    }

    private Select<Locale> language() {
        Select<Locale> select = new Select<>();
        select.setId("language");
        select.setItems(Texts.LANGUAGES);
        select.setItemLabelGenerator(language -> language.getDisplayLanguage(language));
        select.setValue(Texts.closest(getLocale()));
        select.setAriaLabel(getTranslation("layout.language"));
        select.addValueChangeListener(
                event -> {
                    VaadinSession.getCurrent().setLocale(event.getValue());
                    UI.getCurrent().getPage().reload();
                });
        return select;
    }

    private Button colours() {
        Button button = new Button(getTranslation("layout.colours"));
        button.setId("colours");
        button.addThemeVariants(ButtonVariant.LUMO_TERTIARY);
        button.addClickListener(
                event -> {
                    boolean isDark =
                            VaadinSession.getCurrent().getAttribute(ColorScheme.Value.class)
                                    == ColorScheme.Value.DARK;
                    ColorScheme.Value next =
                            isDark ? ColorScheme.Value.LIGHT : ColorScheme.Value.DARK;
                    VaadinSession.getCurrent().setAttribute(ColorScheme.Value.class, next);
                    UI.getCurrent().getPage().setColorScheme(next);
                });
        return button;
    }

    private RouterLink account(Operator operator) {
        RouterLink link = new RouterLink(operator.name(), AccountView.class);
        link.setId("account");
        return link;
    }

    private Button signOut() {
        Button button = new Button(getTranslation("layout.signOut"), event -> CurrentUser.end());
        button.setId("sign-out");
        button.addThemeVariants(ButtonVariant.LUMO_TERTIARY);
        return button;
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        if (CurrentUser.ifAny() == null) {
            event.forwardTo(LoginView.class);
            return;
        }
        ColorScheme.Value chosen = VaadinSession.getCurrent().getAttribute(ColorScheme.Value.class);
        if (chosen != null) {
            event.getUI().getPage().setColorScheme(chosen);
        }
    }
}
