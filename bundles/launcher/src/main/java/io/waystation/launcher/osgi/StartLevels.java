package io.waystation.launcher.osgi;

/** The OSGi start levels. The directory names in {@code bundles/} use the same numbers. */
final class StartLevels {

    /** The level of SCR and ConfigurationAdmin. The settings are published after it is reached. */
    static final int CONTAINER = 10;

    /** The level of Waystation's bundles, at which the roles start. */
    static final int ROLES = 30;

    /** The level of the bundles in {@code plugins/}. */
    static final int PLUGINS = 40;

    /**
     * The level of the plugin watcher. It is above the plugins so that the watcher stops first and
     * does not restart them.
     */
    static final int PLUGIN_WATCH = 50;

    private StartLevels() {}
}
