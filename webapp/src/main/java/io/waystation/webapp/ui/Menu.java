package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.router.Route;
import com.vaadin.flow.server.VaadinServlet;

import io.waystation.management.Role;
import io.waystation.management.service.Operator;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The pages of a signed-in user, as menu entries with tabs. Immutable.
 *
 * @param unlisted the pages that belong to no entry
 */
public record Menu(List<Entry> entries, List<Page> unlisted) {

    /** A menu entry. It opens the first of its tabs that the user may see. */
    public record Entry(String titleKey, VaadinIcon icon, List<Page> pages) {
        List<Page> tabs(Operator operator) {
            return pages.stream().filter(page -> page.isTab() && page.isOpenTo(operator)).toList();
        }

        private Entry with(List<PluginTab> tabs) {
            Stream<Page> added =
                    tabs.stream()
                            .filter(tab -> tab.entry().equals(titleKey))
                            .map(PluginTab::page)
                            .sorted(Comparator.comparing(Page::titleKey));
            return new Entry(titleKey, icon, Stream.concat(pages.stream(), added).toList());
        }

        /** Returns the tab that is selected while one of this entry's pages is open. */
        Page tabOf(Page page) {
            return pages.subList(0, pages.indexOf(page) + 1).stream()
                    .filter(Page::isTab)
                    .toList()
                    .getLast();
        }
    }

    /**
     * A routed view.
     *
     * @param titleKey the translation key of its tab; empty if it has none
     * @param help its page of the manual, such as {@code tasks/security.md#access-control}
     * @param role the least role to which it is offered. Management enforces permissions separately
     * @param isByName whether it is also open to roles that are limited to names
     */
    public record Page(
            Class<? extends Component> view,
            String titleKey,
            String help,
            Role role,
            boolean isByName) {
        public Page needs(Role least) {
            return new Page(view, titleKey, help, least, isByName);
        }

        public Page byName() {
            return new Page(view, titleKey, help, role, true);
        }

        String path() {
            return Objects.requireNonNull(view.getAnnotation(Route.class)).value();
        }

        boolean isTab() {
            return !titleKey.isEmpty();
        }

        boolean isOpenTo(Operator operator) {
            return operator.has(role) || isByName;
        }
    }

    public static Entry entry(String titleKey, VaadinIcon icon, Page... pages) {
        return new Entry(titleKey, icon, List.of(pages));
    }

    public static Page tab(Class<? extends Component> view, String titleKey, String help) {
        return new Page(view, titleKey, help, Role.VIEWER, false);
    }

    /** Declares a page without a tab of its own. It belongs to the tab that precedes it. */
    public static Page detail(Class<? extends Component> view, String help) {
        return tab(view, "", help);
    }

    static Menu current() {
        return (Menu)
                VaadinServlet.getCurrent().getServletContext().getAttribute(Menu.class.getName());
    }

    public Stream<Page> pages() {
        return Stream.concat(
                entries.stream().flatMap(entry -> entry.pages.stream()), unlisted.stream());
    }

    /** Returns a copy of this menu with the tabs of plugins. */
    public Menu with(List<PluginTab> tabs) {
        return new Menu(entries.stream().map(entry -> entry.with(tabs)).toList(), unlisted);
    }

    Page pageOf(Class<?> view) {
        return pages().filter(page -> page.view == view).findFirst().orElseThrow();
    }

    Optional<Entry> entryOf(Page page) {
        return entries.stream().filter(entry -> entry.pages.contains(page)).findFirst();
    }
}
