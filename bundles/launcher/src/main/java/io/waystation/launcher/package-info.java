/**
 * Boots one node and provides its command line: {@code waystation run|start|stop|status|version}.
 * <p>The launcher runs on the JVM's class path, outside the OSGi container, and exports none of its packages to bundles. Bundles interact with it only through OSGi, in the five ways below.
 * <h2>1. Bundle locations</h2>
 * <p>The jars in {@code bundles/<level>-<name>/} of the installation are installed at start level {@code <level>}: 10 for the container, 20 for libraries and 30 for Waystation. Jars in {@code plugins/} of the installation or the home directory are installed, updated and removed at run time, at level 40. If a bundle in {@code bundles/} fails to start, the node exits with code 1. A plugin that fails to start is logged and does not affect other bundles.
 * <h2>2. Settings</h2>
 * <p>{@link io.waystation.internal.settings.catalog.SettingsCatalog} declares each setting with its type, default and description. Before level 20 starts, the launcher writes all settings to ConfigurationAdmin, under {@code io.waystation.node} and each role's PID. Property names are those of the settings file. Values are typed: a port or integer is an {@code Integer} or {@code Long}, a list is a {@code String[]}, and the rest are {@code String} or {@code Boolean}. A component declares the settings that it needs:
 * <pre>{@code
 * @Component(
 *         configurationPid = {"io.waystation.node", "io.waystation.broker"},
 *         configurationPolicy = ConfigurationPolicy.REQUIRE)
 * public final class BrokerComponent {
 *     @interface Settings {
 *         String node_id();            // node.id
 *         String bind_address();       // bind.address
 *         String advertised_address(); // advertised.address; defaults to bind.address
 *         String data_folder();        // absolute path of <home>/data; use a subdirectory
 *         int broker_port();           // broker.port; 0 selects a free port
 *     }
 *     @Activate
 *     public BrokerComponent(Settings settings, BundleContext context) { ... }
 * }
 * }</pre>
 * <p>A role's configuration ({@code io.waystation.nameserver}, {@code .broker} or {@code .console}) exists only if the role is in {@code node.roles}. With {@code REQUIRE}, the role's components therefore stay inactive on other nodes.
 * <h2>3. Readiness</h2>
 * <p>A bundle that provides a role declares it in its {@code bnd.bnd}, as in {@code Waystation-Role: broker}. Once its ports are open, its component registers any service, for example itself, with these properties:
 * <ul>
 * <li>{@code waystation.role}: {@code nameserver}, {@code broker} or {@code console}
 * <li>{@code waystation.endpoint}: the role's value in the READY line, which is {@code host:port}, {@code group@host:port[,...]} or a URL, with the advertised address and the bound port
 * <li>{@code waystation.note}: an optional line for the operator, printed before READY as {@code NOTE console: …}
 * </ul>
 * <p>The READY line is printed when every role that is both configured and installed has registered. Components call {@code context.registerService(...)} themselves so that the properties can carry a port chosen at run time.
 * <p>A built-in bundle that is slow to load names one of its classes in the header {@code Waystation-Preload}. The launcher initializes that class on a second thread, before the bundle starts.
 * <h2>4. Failure</h2>
 * <p>A role's component must be {@code immediate = true}. If it cannot start, its constructor throws an exception with a message for the operator. The launcher prints the message and exits with code 1. The launcher also checks that the roles' ports are free before it starts them.
 * <p>A stop begins with {@link io.waystation.launcherapi.GroupHandOver} and the wait for clients.
 * <p>{@code SIGTERM} and {@code SIGINT} then lower the start level to 0, which deactivates components in reverse order. If shutdown exceeds its timeout, the launcher reports what is still running and exits with code 1.
 * <h2>5. Services for bundles</h2>
 * <p>{@link io.waystation.launcherapi} declares the services that the launcher registers.
 * <p>A bundle can also request a restore through {@code data/restore}; see {@code PendingRestore}.
 */
@NullMarked
package io.waystation.launcher;

import org.jspecify.annotations.NullMarked;
