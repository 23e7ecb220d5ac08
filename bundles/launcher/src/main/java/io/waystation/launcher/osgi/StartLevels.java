package io.waystation.launcher.osgi;

/** Start levels with a meaning; the folders of {@code bundles/} carry the same numbers. */
final class StartLevels {

    /** SCR and ConfigurationAdmin: after this level the settings are published. */
    static final int CONTAINER = 10;

    /** Our bundles: when it is reached the roles must come up. */
    static final int ROLES = 30;

    /** What comes from {@code plugins/}. */
    static final int PLUGINS = 40;

    /**
     * The watcher of {@code plugins/}: above the plugins, so that it stops before them and restarts
     * none.
     */
    static final int PLUGIN_WATCH = 50;

    private StartLevels() {}
}
