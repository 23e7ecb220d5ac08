package io.waystation.webapp.ui;

import com.vaadin.flow.component.icon.VaadinIcon;

import io.waystation.management.Role;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Lists a routed view in the navigation menu. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface MenuEntry {
    /** The menu sections, in display order. */
    enum Section {
        MONITORING,
        MESSAGING,
        CLUSTER,
        DATA,
        SECURITY,
        SYSTEM
    }

    Section section();

    /** Returns the position within the section; lower values come first. */
    int order();

    VaadinIcon icon();

    /** Returns the translation key of the menu entry's label. */
    String title();

    /**
     * Returns the least privileged user role to which the menu entry is shown. The management
     * service enforces permissions separately.
     */
    Role role() default Role.VIEWER;
}
