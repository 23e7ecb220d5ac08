package io.waystation.webapp.ui;

import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.html.Nav;

import io.waystation.management.service.Operator;

import java.util.List;

/** The links to the tabs of the open page's menu entry. Empty unless there are several. */
final class PageTabs extends Nav {
    private static final long serialVersionUID = 1;

    PageTabs() {
        addClassName("page-tabs");
    }

    void show(Menu.Page open, Operator operator) {
        removeAll();
        Menu.current()
                .entryOf(open)
                .ifPresent(entry -> {
                    List<Menu.Page> tabs = entry.tabs(operator);
                    if (tabs.size() > 1) {
                        tabs.forEach(tab -> add(link(tab, tab.equals(entry.tabOf(open)))));
                    }
                });
    }

    private Anchor link(Menu.Page tab, boolean isSelected) {
        Anchor link = new Anchor("./" + tab.path(), getTranslation(tab.titleKey()));
        link.getElement().setAttribute("aria-current", isSelected ? "page" : "false");
        return link;
    }
}
