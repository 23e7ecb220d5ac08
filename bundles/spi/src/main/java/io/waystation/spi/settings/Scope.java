package io.waystation.spi.settings;

/** The scope of a setting, which determines where its value is stored. */
public enum Scope {
    /** One node. Stored in {@code etc/waystation.properties} and applied at the next start. */
    NODE,
    /**
     * One broker group. Stored in the configuration document as {@code group.NAME.KEY} and applied
     * immediately.
     */
    GROUP,
    /** The cluster's layout. Stored in the configuration document and applied immediately. */
    CLUSTER,
    /**
     * The consoles of all nodes. Stored outside the configuration document, because that document's
     * history must not contain secrets.
     */
    CONSOLE
}
