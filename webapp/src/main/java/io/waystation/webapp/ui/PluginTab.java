package io.waystation.webapp.ui;

/** A console page of an optional plugin, which registers it as an OSGi service. Thread-safe. */
public interface PluginTab {
    /** Returns the title key of the menu entry to which the tab is appended. */
    String entry();

    Menu.Page page();
}
