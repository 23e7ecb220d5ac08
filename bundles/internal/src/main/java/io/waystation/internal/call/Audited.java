package io.waystation.internal.call;

/** A request that changes something. The broker audits it, also if access control denies it. */
public interface Audited {
    AuditEntry audit();
}
