package io.waystation.spi.settings;

/** The scope of a setting, which determines where its value is stored. */
public enum Scope {
    /**
     * Applies to one node. The value is stored in {@code etc/waystation.properties} and takes
     * effect at the next start.
     */
    NODE,
    /**
     * Applies to one broker group. The value is stored in the cluster's configuration document as
     * {@code group.NAME.KEY} and takes effect immediately.
     */
    GROUP,
    /**
     * Applies to the layout of the whole cluster. The value is stored in the cluster's
     * configuration document and takes effect immediately.
     */
    CLUSTER,
    /**
     * Applies to the consoles of all nodes. The value is stored outside the cluster's configuration
     * document, because that document's history must not contain secrets.
     */
    CONSOLE
}
