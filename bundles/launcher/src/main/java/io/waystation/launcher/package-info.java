/**
 * Boots one node and is its command line: {@code waystation run|start|stop|status|version}.
 *
 * <p>Everything here is on the JVM's class path, outside the container. Nothing of ours is exported to bundles: they
 * meet the launcher through OSGi alone, in five places.
 *
 * <h2>1. Where a bundle lies</h2>
 *
 * {@code bundles/<level>-<word>/*.jar} of the installed tree is installed at start level {@code <level>}: 10 container,
 * 20 libraries, 30 ours. A jar in {@code plugins/} (of the installed tree or of the home) is installed, updated and
 * removed while the node runs, at level 40. A bundle of {@code bundles/} that cannot start ends the node with exit
 * code 1; a plugin that cannot is named in the log and harms nobody else.
 *
 * <h2>2. Settings</h2>
 *
 * {@link io.waystation.spi.settings.catalog.SettingsCatalog} declares each setting with its type, default and description.
 * Before level 20 starts, the launcher writes all of them into ConfigurationAdmin, under {@code io.waystation.node} and
 * each role's PID, with property names as in the file and values typed (a port or whole number is an {@code Integer} or {@code
 * Long}, a list a {@code String[]}, the rest {@code String} or {@code Boolean}). A component asks for them:
 *
 * <pre>{@code
 * @Component(
 *         configurationPid = {"io.waystation.node", "io.waystation.broker"},
 *         configurationPolicy = ConfigurationPolicy.REQUIRE)
 * public final class BrokerComponent {
 *     @interface Settings {
 *         String node_id();            // node.id
 *         String bind_address();       // bind.address
 *         String advertised_address(); // advertised.address, or bind.address where that is not set
 *         String data_folder();        // absolute path of <home>/data: make a folder of your own in it
 *         int broker_port();           // broker.port; 0 = choose one
 *     }
 *
 *     @Activate
 *     public BrokerComponent(Settings settings, BundleContext context) { ... }
 * }
 * }</pre>
 *
 * A configuration whose PID is the name of a role ({@code io.waystation.nameserver}, {@code .broker}, {@code .console})
 * exists only on a node with that role in {@code node.roles}: with {@code REQUIRE} the role's components stay quiet
 * elsewhere.
 *
 * <h2>3. Readiness</h2>
 *
 * A bundle that brings a role says so in its manifest: {@code Waystation-Role: broker} (in its {@code bnd.bnd}). Once
 * its ports are open, its component registers any service, for instance itself, with the properties
 *
 * <ul>
 *   <li>{@code waystation.role}: {@code nameserver}, {@code broker} or {@code console}
 *   <li>{@code waystation.endpoint}: what the READY line says after {@code nameserver=}, {@code broker=}, {@code
 *       console=}: {@code host:port}, {@code group@host:port[,...]}, a URL; with the advertised address and the port that
 *       was really opened
 *   <li>{@code waystation.note}: if there is one, a line for whoever starts the node, printed before READY as {@code
 *       NOTE console: …}
 * </ul>
 *
 * The READY line is printed when each role that is both configured and installed has registered. Registering by hand
 * ({@code context.registerService(...)}) is what carries a port that was chosen at run time.
 *
 * <h2>4. Failure</h2>
 *
 * A role's component that cannot start throws from its constructor, with a message for the operator ({@code "broker.port
 * 10911 on 127.0.0.1 is taken"}); make it {@code immediate = true}. The launcher prints the message and ends with exit
 * code 1. Before the roles start it has itself tried whether their ports are free.
 *
 * <p>A stop ({@code SIGTERM}, {@code SIGINT}) lowers the start level to 0, so components are deactivated in reverse
 * order; what is not done after {@code Node.STOP_LIMIT} is named and the JVM ends with exit code 1.
 *
 * <h2>5. What a bundle can ask for</h2>
 *
 * Two services, known by the property {@code waystation.node}:
 *
 * <ul>
 *   <li>{@code restart}, a {@code java.lang.Runnable}, stops the node in the same way and runs the same command again, with
 *       a new JVM in the same process: whoever has started that sees another READY line, and no end
 *   <li>{@code settings}, a {@code java.util.function.UnaryOperator} of maps, is {@code SettingsEditor}
 * </ul>
 *
 * And a file: {@code data/restore}, for {@code PendingRestore}.
 */
@NullMarked
package io.waystation.launcher;

import org.jspecify.annotations.NullMarked;
