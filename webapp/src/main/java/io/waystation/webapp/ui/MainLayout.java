package io.waystation.webapp.ui;

import com.vaadin.flow.component.ComponentUtil;
import com.vaadin.flow.component.HasElement;
import com.vaadin.flow.component.Key;
import com.vaadin.flow.component.KeyModifier;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.applayout.AppLayout;
import com.vaadin.flow.component.applayout.DrawerToggle;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.page.ColorScheme;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.BeforeEnterObserver;
import com.vaadin.flow.server.VaadinSession;

import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.monitoring.alert.Alarms;
import io.waystation.management.service.Management;
import io.waystation.management.service.Operator;

import java.util.Locale;

/** The menu, header and tabs around every view. Redirects anonymous users to the sign-in page. */
public final class MainLayout extends AppLayout implements BeforeEnterObserver {

    private static final long serialVersionUID = 1;
    private static final String EXPLANATION = "explanation";

    private final PageTabs tabs = new PageTabs();
    private final Div notice = new Div();
    private final Div page = new Div(tabs, notice);
    private final HelpLink help = new HelpLink("start/console.md");

    public MainLayout() {
        page.addClassName("page");
        setContent(page);
        Operator operator = CurrentUser.operatorOrNull();
        if (operator == null) {
            return;
        }
        setPrimarySection(Section.DRAWER);
        Div brand = new Div(VaadinIcon.ROAD_BRANCH.create(), new Span("Waystation"));
        brand.addClassName("brand");
        addToDrawer(brand, search(), new NavigationMenu(operator));

        Management management = CurrentUser.management();
        HorizontalLayout right =
                new HorizontalLayout(
                        new AlarmIndicator(operator.feature(Alarms.class)),
                        timeZone(),
                        language(),
                        colours(),
                        help,
                        account(operator),
                        signOut());
        right.setAlignItems(FlexComponent.Alignment.CENTER);
        right.addClassName("right");
        addToNavbar(new DrawerToggle(), new InstallationLabel(), new Liveness(management), right);
    }

    private Button search() {
        Button button =
                new Button(
                        getTranslation("search.title"),
                        VaadinIcon.SEARCH.create(),
                        Clicks.once(() -> new SearchDialog().open()));
        button.setId("search");
        button.setSuffixComponent(new Span("Ctrl K"));
        button.addClickShortcut(Key.KEY_K, KeyModifier.CONTROL).setBrowserDefaultAllowed(false);
        return button;
    }

    private Span timeZone() {
        Span zone = new Span(getTranslation("layout.times", Formats.zone().getId()));
        zone.setId("time-zone");
        zone.addClassName("label");
        zone.setTitle(getTranslation("layout.timeZone"));
        return zone;
    }

    private Select<Locale> language() {
        Select<Locale> select = new Select<>();
        select.setId("language");
        select.setItems(Texts.LANGUAGES);
        select.setItemLabelGenerator(language -> language.getDisplayLanguage(language));
        select.setValue(Texts.closest(getLocale()));
        select.setAriaLabel(getTranslation("layout.language"));
        select.addValueChangeListener(event -> {
            VaadinSession.getCurrent().setLocale(event.getValue());
            UI.getCurrent().getPage().reload();
        });
        return select;
    }

    private Button colours() {
        Button button = new Button(VaadinIcon.ADJUST.create());
        button.setAriaLabel(getTranslation("layout.colours"));
        button.setId("colours");
        button.addThemeVariants(ButtonVariant.LUMO_TERTIARY);
        button.addClickListener(
                Clicks.once(() -> {
                    boolean isDark =
                            VaadinSession.getCurrent().getAttribute(ColorScheme.Value.class)
                                    == ColorScheme.Value.DARK;
                    ColorScheme.Value next =
                            isDark ? ColorScheme.Value.LIGHT : ColorScheme.Value.DARK;
                    VaadinSession.getCurrent().setAttribute(ColorScheme.Value.class, next);
                    UI.getCurrent().getPage().setColorScheme(next);
                }));
        return button;
    }

    private Anchor account(Operator operator) {
        Anchor link = new Anchor(Links.ACCOUNT, operator.name());
        link.setId("account");
        return link;
    }

    private Button signOut() {
        Button button =
                new Button(
                        getTranslation("layout.signOut"),
                        Clicks.once(CurrentUser::signOutEverywhere));
        button.setId("sign-out");
        button.addThemeVariants(ButtonVariant.LUMO_TERTIARY);
        return button;
    }

    @Override
    public void showRouterLayoutContent(HasElement view) {
        page.getElement().appendChild(view.getElement());
        if (isOverlay()) {
            setDrawerOpened(false);
        }
    }

    /**
     * Sends a user who is limited to names to their topics, which also serve as their start page.
     */
    private void leaveClosedPage(BeforeEnterEvent event) {
        if (!event.getLocation().getPath().isEmpty()) {
            explainNextPage(event, getTranslation("roles.pageClosed"));
        }
        event.forwardTo("topics");
    }

    /** Leaves a text with the UI, because the page that is shown instead may get a new layout. */
    private static void explainNextPage(BeforeEnterEvent event, String text) {
        ComponentUtil.setData(event.getUI(), EXPLANATION, text);
    }

    /** Says why another page has opened than the requested one, until the user leaves it. */
    private void showExplanation(UI ui) {
        notice.removeAll();
        if (ComponentUtil.getData(ui, EXPLANATION) instanceof String text) {
            Paragraph explanation = new Paragraph(text);
            explanation.addClassName("page-notice");
            explanation.getElement().setAttribute("role", "alert");
            notice.add(explanation);
            ComponentUtil.setData(ui, EXPLANATION, null);
        }
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        Operator operator = CurrentUser.operatorOrNull();
        if (operator == null) {
            Links.remember(event);
            event.forwardTo(Links.LOGIN);
            return;
        }
        Menu.Page open = Menu.current().pageOf(event.getNavigationTarget());
        help.setHref(Links.manual(open.help(), getLocale()));
        try {
            if (!open.isByName() && !operator.has(Role.VIEWER)) {
                leaveClosedPage(event);
                return;
            }
            if (!open.isOpenTo(operator)) {
                explainNextPage(
                        event,
                        getTranslation("roles.pageNeeds", getTranslation("role." + open.role())));
                event.forwardTo(Links.OVERVIEW);
                return;
            }
            tabs.show(open, operator);
            showExplanation(event.getUI());
        } catch (ManagementException sessionEnded) {
            CurrentUser.leaveEndedSession();
        }
        ColorScheme.Value chosen = VaadinSession.getCurrent().getAttribute(ColorScheme.Value.class);
        if (chosen != null) {
            event.getUI().getPage().setColorScheme(chosen);
        }
    }
}
