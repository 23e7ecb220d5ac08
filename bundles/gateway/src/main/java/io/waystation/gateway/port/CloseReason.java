package io.waystation.gateway.port;

/** Why the node closes a client's connection. Lack of memory is never a reason. */
enum CloseReason {
    /** The client has broken a rule of its protocol or a stated limit, or a frame was refused. */
    VIOLATION,

    /** The client has missed its heartbeats, or its machine does not respond. */
    SILENT,

    /** The client has no access, or has lost it. */
    ACCESS,

    /** No master was reached, or the master has ended the connection. */
    MASTER,

    /** The node or the plugin is stopping. */
    STOP,

    /** An operator has closed the connection. */
    OPERATOR
}
