/**
 * What can be done to a cluster, and by whom: the one service behind the console, the command line
 * and the HTTP API.
 *
 * <p>{@link io.waystation.management.service.Management} is the service. Whoever signs in gets an
 * {@link io.waystation.management.service.Operator}, and everything that can be done hangs on that:
 * topics, consumer groups and so on. Each {@link io.waystation.management.Action} has a least
 * {@link io.waystation.management.Role}; it is checked at every call, for the account as it is
 * then, and a change leaves a record in the audit log whatever became of it. Faces of the service
 * (views, requests) hold no rules of their own.
 *
 * <p>Every method can be called by any thread and waits for brokers, the disk or both.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.management;

import org.jspecify.annotations.NullMarked;
