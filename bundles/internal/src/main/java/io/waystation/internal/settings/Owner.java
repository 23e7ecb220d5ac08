package io.waystation.internal.settings;

import io.waystation.spi.settings.Scope;

/**
 * Who decides the value of a setting that is in force. In contrast, the {@link Scope} says where a
 * user writes it.
 */
public enum Owner {
    /** A broker group's log, so the value follows elections, mirrors, backups and restores. */
    DATA,
    /** The installation: every node of both sites needs the same value. */
    INSTALLATION,
    /** One cluster: its nodes need the same value, and the other site may have another. */
    SITE,
    /** One node. */
    NODE
}
