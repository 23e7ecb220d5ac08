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

    /** The position within the section, ascending. */
    int order();

    VaadinIcon icon();

    /** The text key of the label. */
    String title();

    /** The lowest role that sees the entry. Permissions are enforced by the service, not here. */
    Role role() default Role.VIEWER;
}
