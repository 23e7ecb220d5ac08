/**
 * The OSGi services between the launcher and the built-in bundles. The launcher provides {@link
 * io.waystation.launcherapi.NodeControl}, {@link io.waystation.launcherapi.Machine}, {@link
 * io.waystation.launcherapi.HomeSettings}, {@link io.waystation.launcherapi.SupportBundleWriter}
 * and {@link io.waystation.launcherapi.ComponentFailures}. Before a stop it calls any {@link
 * io.waystation.launcherapi.GroupHandOver} and {@link io.waystation.launcherapi.StopCountdown}. A
 * {@link io.waystation.launcherapi.PendingSetup} passes between them as a file.
 *
 * <p>This package is internal and changes with any release, so plugins must not use it. It is on
 * the class path, and the framework exports it. It uses only JDK types, because the launcher and
 * the bundles each load their own copy of the SPI.
 */
@NullMarked
package io.waystation.launcherapi;

import org.jspecify.annotations.NullMarked;
