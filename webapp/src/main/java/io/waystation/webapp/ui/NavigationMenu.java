package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.sidenav.SideNav;
import com.vaadin.flow.component.sidenav.SideNavItem;
import com.vaadin.flow.router.RouteConfiguration;
import com.vaadin.flow.router.RouteData;

import io.waystation.management.Role;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/** The navigation menu, built from the {@link MenuEntry} annotations of the registered routes. */
final class NavigationMenu extends Div {
    private static final long serialVersionUID = 1;

    NavigationMenu(Role role) {
        addClassName("menu");
        Map<MenuEntry.Section, SideNav> sections = new EnumMap<>(MenuEntry.Section.class);
        RouteConfiguration.forApplicationScope().getAvailableRoutes().stream()
                .map(RouteData::getNavigationTarget)
                .filter(view -> view.isAnnotationPresent(MenuEntry.class))
                .filter(view -> role.includes(entry(view).role()))
                .sorted(Comparator.comparingInt(view -> entry(view).order()))
                .forEach(
                        view ->
                                sections.computeIfAbsent(entry(view).section(), this::section)
                                        .addItem(item(view)));
        sections.values().forEach(this::add);
    }

    private static MenuEntry entry(Class<?> view) {
        return Objects.requireNonNull(view.getAnnotation(MenuEntry.class));
    }

    private SideNav section(MenuEntry.Section section) {
        SideNav nav = new SideNav(getTranslation("menu." + section));
        nav.setCollapsible(true);
        return nav;
    }

    private SideNavItem item(Class<? extends Component> view) {
        MenuEntry entry = entry(view);
        SideNavItem item =
                new SideNavItem(getTranslation(entry.title()), view, entry.icon().create());
        item.setMatchNested(!item.getPath().isEmpty());
        return item;
    }
}
