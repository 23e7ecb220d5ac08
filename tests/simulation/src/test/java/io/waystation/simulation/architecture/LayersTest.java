package io.waystation.simulation.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.alipay.sofa.jraft.util.SPI;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.junit.CacheMode;
import com.tngtech.archunit.lang.ArchRule;

import io.waystation.broker.group.GroupEngine;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.management.Dynamic;
import io.waystation.management.Endpoint;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.feature.UserServices;
import io.waystation.management.service.Features;
import io.waystation.simulation.embedded.OptionalBundles;
import io.waystation.spi.protocol.ProtocolException;

import org.osgi.framework.BundleContext;

import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the architecture rules, chiefly that a module depends only on lower layers and not on
 * modules of its own layer.
 */
@AnalyzeClasses(
        packages = "io.waystation",
        importOptions = {ImportOption.DoNotIncludeTests.class, LayersTest.Shipped.class},
        // The imported classes take 400 MB. If they stayed in the heap, each full collection would
        // pause the later tests for seconds.
        cacheMode = CacheMode.PER_CLASS)
class LayersTest {
    private static final String SPI = "spi";
    private static final String WIRE = "wire";
    private static final String STORE = "store";
    private static final String TRANSPORT = "transport";
    private static final String RAFT = "raft";
    private static final String NAMESERVER = "nameserver";
    private static final String BROKER = "broker";
    private static final String GATEWAY = "gateway";
    private static final String CLIENT = "client";
    private static final String JMS = "jms";
    private static final String OPENMESSAGING = "openmessaging";
    private static final String ADAPTER = "ra";
    private static final String CONTROLLER = "controller";
    private static final String PLUGINS = "plugins";
    private static final String RAFT_PLUGIN = "plugin replication-raft";
    private static final String MANAGEMENT = "management";
    private static final String WEBAPP = "webapp";
    private static final String MIGRATION = "plugin migration-rocketmq";
    private static final String BRIDGE = "plugin migration-jms";
    private static final String API_CLIENT = "api-client";
    private static final String IMPORTER = "importer";
    private static final String DRILL = "drill";
    private static final String LAUNCHER_API = "launcher-api";
    private static final String LAUNCHER = "launcher";
    private static final String EXPORT = "org.osgi.annotation.bundle.Export";

    /**
     * The packages of the core logic, which must be deterministic so that it can run in the
     * simulator.
     */
    private static final String[] DETERMINISTIC_PACKAGES = {
        "io.waystation.broker.group..",
        "io.waystation.broker.jms..",
        "io.waystation.controller",
        "io.waystation.controller.admin..",
        "io.waystation.controller.election..",
        "io.waystation.controller.lease..",
        "io.waystation.controller.options..",
        "io.waystation.controller.protocol..",
        "io.waystation.controller.recovery..",
        "io.waystation.replication.."
    };

    /** Excludes test code, which is not shipped and belongs to no layer. */
    static final class Shipped implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/tests/")
                    && !location.contains("io/waystation/simulation")
                    && !location.contains("io/waystation/system");
        }
    }

    @ArchTest static final ArchTests SETTINGS = ArchTests.in(ComponentSettingsRules.class);
    @ArchTest static final ArchTests BROKER_TEXT = ArchTests.in(BrokerTextRules.class);

    @ArchTest
    static final ArchRule NO_CLASS_INITIALIZER_LOADS_LZ4 =
            fields().that()
                    .haveRawType(JavaClass.Predicates.resideInAPackage("net.jpountz.."))
                    .should()
                    .notBeStatic()
                    .because("virtual threads that wait for an initializer keep their carriers");

    @ArchTest
    static final ArchRule importsOnlyLowerLayers =
            layeredArchitecture()
                    .consideringOnlyDependenciesInAnyPackage("io.waystation..")
                    .layer(SPI)
                    .definedBy("io.waystation.spi..", "io.waystation.internal..")
                    .layer(WIRE)
                    .definedBy("io.waystation.wire..")
                    .layer(STORE)
                    .definedBy("io.waystation.store..")
                    .layer(TRANSPORT)
                    .definedBy("io.waystation.transport..")
                    .layer(RAFT)
                    .definedBy("io.waystation.raft..")
                    .layer(NAMESERVER)
                    .definedBy("io.waystation.nameserver..")
                    .layer(BROKER)
                    .definedBy("io.waystation.broker..")
                    .layer(GATEWAY)
                    .definedBy("io.waystation.gateway..")
                    .layer(CLIENT)
                    .definedBy("io.waystation.client..")
                    .layer(JMS)
                    .definedBy("io.waystation.jms..")
                    .layer(OPENMESSAGING)
                    .definedBy("io.waystation.openmessaging..")
                    .layer(ADAPTER)
                    .definedBy("io.waystation.ra..")
                    .layer(CONTROLLER)
                    .definedBy("io.waystation.controller..")
                    .layer(PLUGINS)
                    .definedBy(
                            "io.waystation.replication.masterslave..",
                            "io.waystation.drlink..",
                            "io.waystation.grpc..",
                            "io.waystation.http..")
                    .layer(RAFT_PLUGIN)
                    .definedBy("io.waystation.replication.raft..")
                    .layer(MANAGEMENT)
                    .definedBy("io.waystation.management..")
                    .layer(WEBAPP)
                    .definedBy("io.waystation.webapp..")
                    .layer(MIGRATION)
                    .definedBy("io.waystation.migration..")
                    .layer(BRIDGE)
                    .definedBy("io.waystation.bridge..")
                    .layer(IMPORTER)
                    .definedBy("io.waystation.importer..")
                    .layer(API_CLIENT)
                    .definedBy("io.waystation.apiclient..")
                    .layer(DRILL)
                    .definedBy("io.waystation.drill..")
                    .layer(LAUNCHER_API)
                    .definedBy("io.waystation.launcherapi")
                    .layer(LAUNCHER)
                    .definedBy("io.waystation.launcher..")
                    .whereLayer(SPI)
                    .mayNotAccessAnyLayer()
                    .whereLayer(WIRE)
                    .mayNotAccessAnyLayer()
                    .whereLayer(LAUNCHER_API)
                    .mayNotAccessAnyLayer()
                    .whereLayer(STORE)
                    .mayOnlyAccessLayers(SPI)
                    .whereLayer(TRANSPORT)
                    .mayOnlyAccessLayers(SPI, LAUNCHER_API)
                    .whereLayer(RAFT)
                    .mayOnlyAccessLayers(SPI)
                    .whereLayer(NAMESERVER)
                    .mayOnlyAccessLayers(SPI, WIRE)
                    .whereLayer(BROKER)
                    .mayOnlyAccessLayers(SPI, WIRE, LAUNCHER_API)
                    .whereLayer(GATEWAY)
                    .mayOnlyAccessLayers(SPI, WIRE)
                    .whereLayer(CLIENT)
                    .mayOnlyAccessLayers(WIRE)
                    .whereLayer(JMS)
                    .mayOnlyAccessLayers(WIRE)
                    .whereLayer(OPENMESSAGING)
                    .mayOnlyAccessLayers(WIRE, CLIENT)
                    .whereLayer(ADAPTER)
                    .mayOnlyAccessLayers(JMS, WIRE)
                    .whereLayer(CONTROLLER)
                    .mayOnlyAccessLayers(SPI, RAFT)
                    .whereLayer(PLUGINS)
                    .mayOnlyAccessLayers(SPI)
                    .whereLayer(RAFT_PLUGIN)
                    .mayOnlyAccessLayers(SPI, RAFT)
                    .whereLayer(MANAGEMENT)
                    .mayOnlyAccessLayers(SPI, WIRE, CLIENT, CONTROLLER, LAUNCHER_API)
                    .whereLayer(WEBAPP)
                    .mayOnlyAccessLayers(MANAGEMENT)
                    .whereLayer(MIGRATION)
                    .mayOnlyAccessLayers(
                            IMPORTER, SPI, WIRE, CLIENT, CONTROLLER, MANAGEMENT, WEBAPP)
                    .whereLayer(BRIDGE)
                    .mayOnlyAccessLayers(SPI, WIRE, CLIENT, JMS, CONTROLLER, MANAGEMENT, WEBAPP)
                    .whereLayer(IMPORTER)
                    .mayOnlyAccessLayers(SPI, WIRE, CLIENT)
                    .whereLayer(API_CLIENT)
                    .mayOnlyAccessLayers(SPI, WIRE)
                    .whereLayer(DRILL)
                    .mayOnlyAccessLayers(WIRE, CLIENT, API_CLIENT)
                    .whereLayer(LAUNCHER)
                    .mayOnlyAccessLayers(
                            SPI, WIRE, STORE, CLIENT, API_CLIENT, DRILL, IMPORTER, LAUNCHER_API)
                    .ignoreDependency(
                            JavaClass.Predicates.resideInAnyPackage("io.waystation.webapp.."),
                            JavaClass.Predicates.resideInAnyPackage(
                                    "io.waystation.internal.alarm",
                                    "io.waystation.spi.alarm",
                                    "io.waystation.internal.call",
                                    "io.waystation.internal.file",
                                    "io.waystation.spi.text",
                                    "io.waystation.internal.tls",
                                    "io.waystation.internal.transport"))
                    .ignoreDependency(
                            JavaClass.Predicates.resideInAnyPackage("io.waystation.drill.."),
                            JavaClass.Predicates.resideInAnyPackage(
                                    "io.waystation.spi",
                                    "io.waystation.internal.call",
                                    "io.waystation.internal.file",
                                    "io.waystation.internal.status",
                                    "io.waystation.internal.tls"));

    /** The domains of management, lowest first. The last two assemble the others. */
    private static final List<String> DOMAINS =
            List.of(
                    "core",
                    "security",
                    "monitoring",
                    "cluster",
                    "messaging",
                    "recovery",
                    "lifecycle",
                    "service",
                    "api");

    @ArchTest
    static void aDomainUsesOnlyLowerDomains(JavaClasses all) {
        JavaPackage management = all.getPackage("io.waystation.management");
        assertEquals(
                Set.copyOf(DOMAINS),
                management.getSubpackages().stream()
                        .map(JavaPackage::getRelativeName)
                        .collect(Collectors.toSet()));
        assertEquals(
                List.of(),
                management.getClassesInPackageTree().stream()
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .filter(use ->
                                domainOf(use.getTargetClass()) > domainOf(use.getOriginClass()))
                        .map(Dependency::getDescription)
                        .toList());
    }

    /**
     * Features get their services through their constructors. Only the wiring, the adapters of the
     * core and the code whose subject is bundles use the container.
     */
    @ArchTest
    static final ArchRule featuresLookNothingUp =
            noClasses()
                    .that()
                    .resideInAnyPackage(
                            "io.waystation.management..",
                            "io.waystation.migration..",
                            "io.waystation.bridge..")
                    .and()
                    .resideOutsideOfPackages(
                            "..management.core.feature",
                            "..management.core.state",
                            "..management.cluster.plugin..",
                            "..management.service")
                    .and(DescribedPredicate.describe("wire nothing", type -> !isWiring(type)))
                    .should()
                    .dependOnClassesThat()
                    .belongToAnyOf(BundleContext.class, NodeServices.class, UserServices.class);

    private static boolean isWiring(JavaClass type) {
        return type.isAnnotatedWith("org.osgi.service.component.annotations.Component")
                || type.isAssignableTo(ManagementFeature.class)
                || type.isEquivalentTo(Dynamic.class)
                || type.getEnclosingClass().filter(LayersTest::isWiring).isPresent();
    }

    /** Returns the index of a class's domain; -1 for the root package and for other modules. */
    private static int domainOf(JavaClass type) {
        String name = type.getBaseComponentType().getPackageName();
        return DOMAINS.indexOf(name.replaceFirst("io\\.waystation\\.management\\.(\\w+).*", "$1"));
    }

    /** The name server's list omits the groups that are down, and so makes them seem empty. */
    @ArchTest
    static final ArchRule onlyGroupCallsListsTheBrokerGroups =
            noClasses()
                    .that()
                    .resideInAnyPackage(
                            "io.waystation.client..",
                            "io.waystation.importer..",
                            "io.waystation.launcher..",
                            "io.waystation.management..",
                            "io.waystation.webapp..",
                            "io.waystation.bridge..",
                            "io.waystation.migration..")
                    .and()
                    // These read RocketMQ's brokers, send heartbeats, or check a name server.
                    .haveNameNotMatching(
                            ".*\\.(GroupCalls|NameServers|Membership|RouteProbe|remote\\.Brokers|SourceRoutes)(\\$.*)?")
                    .should()
                    .accessTargetWhere(
                            DescribedPredicate.describe(
                                    "the list of running broker groups",
                                    (JavaAccess<?> access) ->
                                            access.getTargetOwner()
                                                            .getName()
                                                            .endsWith(".ClusterInfo")
                                                    && Set.of("brokers", "masters")
                                                            .contains(access.getName())));

    /**
     * Files must be replaced through {@code DurableFiles}, not with {@code Files.move}. The journal
     * is exempt because it has its own file layer for power-cut tests. The clients are exempt
     * because they run on Java 8 and cannot use that class.
     */
    @ArchTest
    static final ArchRule filesAreReplacedThroughDurableFiles =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(
                            "io.waystation.internal.file",
                            "io.waystation.store.lmdb.journal",
                            "io.waystation.client..")
                    .should()
                    .callMethod(Files.class, "move", Path.class, Path.class, CopyOption[].class);

    @ArchTest
    static final ArchRule spiNeedsOnlyTheJdk =
            classes()
                    .that()
                    .resideInAPackage("io.waystation.spi..")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage(
                            "io.waystation.spi..",
                            "java..",
                            "javax..",
                            "org.jspecify.annotations..",
                            "org.osgi.annotation..");

    @ArchTest
    static final ArchRule bouncyCastleStaysInTheTlsPackage =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.waystation.internal.tls")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("..bouncycastle..");

    @ArchTest
    static void managementExportsWhatTheConsoleAndPluginsUse(JavaClasses all) {
        Set<String> used =
                usedBy(all, "webapp", "migration", "bridge")
                        .map(JavaPackage::getName)
                        .collect(Collectors.toCollection(HashSet::new));
        // Any optional plugin may follow the documents and call other nodes.
        Stream.of("state", "rpc", "metadata")
                .forEach(name -> used.add("io.waystation.management.core." + name));
        assertEquals(
                List.of(),
                all.getPackage("io.waystation.management").getSubpackagesInTree().stream()
                        .filter(each ->
                                used.contains(each.getName()) != each.isAnnotatedWith(EXPORT))
                        .map(JavaPackage::getName)
                        .toList());
    }

    @ArchTest
    static void optionalPluginsUseOnlyExportedPackages(JavaClasses all) {
        assertEquals(
                List.of(),
                usedBy(all, "migration", "bridge")
                        .filter(each -> each.getName().startsWith("io.waystation."))
                        .filter(each -> !each.isAnnotatedWith(EXPORT))
                        // The bridge embeds ClassAllowList.
                        .filter(each -> !each.getName().equals("io.waystation.jms.message"))
                        // The migration plugin embeds the importer.
                        .filter(each -> !each.getName().equals("io.waystation.importer"))
                        .map(JavaPackage::getName)
                        .distinct()
                        .toList());
    }

    private static Stream<JavaPackage> usedBy(JavaClasses all, String... modules) {
        return Stream.of(modules)
                .map(module -> all.getPackage("io.waystation." + module))
                .flatMap(module -> module.getClassDependenciesFromThisPackageTree().stream())
                .map(dependency -> dependency.getTargetClass().getBaseComponentType().getPackage());
    }

    @ArchTest
    static final ArchRule endpointsAreRegistered =
            methods()
                    .that()
                    .areAnnotatedWith(Endpoint.class)
                    .should()
                    .beDeclaredInClassesThat()
                    .belongToAnyOf(Features.endpoints().toArray(Class<?>[]::new))
                    .orShould()
                    .beDeclaredInClassesThat()
                    .belongToAnyOf(OptionalBundles.endpoints().toArray(Class<?>[]::new))
                    .orShould()
                    .beDeclaredInClassesThat()
                    .resideInAPackage("io.waystation.management.api");

    @ArchTest
    static final ArchRule modulesHaveNoCycles =
            slices().matching("io.waystation.(*)..").should().beFreeOfCycles();

    /** Calls on queues fail with the protocols' one exception, whose name plugins rely on. */
    @ArchTest
    static final ArchRule packagesOfAModuleHaveNoCycles =
            slices().matching("io.waystation.(**)")
                    .should()
                    .beFreeOfCycles()
                    .ignoreDependency(
                            JavaClass.Predicates.resideInAPackage(
                                    "io.waystation.spi.protocol.queue"),
                            JavaClass.Predicates.type(ProtocolException.class));

    @ArchTest
    static final ArchRule coreLogicGetsTimeFromEnvironment =
            noClasses()
                    .that()
                    .resideInAnyPackage(DETERMINISTIC_PACKAGES)
                    .should()
                    .callMethod(System.class, "nanoTime")
                    .orShould()
                    .callMethod(System.class, "currentTimeMillis")
                    .orShould()
                    .dependOnClassesThat()
                    .belongToAnyOf(Instant.class, Clock.class);

    @ArchTest
    static final ArchRule coreLogicGetsThreadsAndRandomnessFromEnvironment =
            noClasses()
                    .that()
                    .resideInAnyPackage(DETERMINISTIC_PACKAGES)
                    .should()
                    .dependOnClassesThat()
                    .areAssignableTo(Thread.class)
                    .orShould()
                    .dependOnClassesThat()
                    .areAssignableTo(Executor.class)
                    .orShould()
                    .dependOnClassesThat()
                    .belongToAnyOf(Random.class, ThreadLocalRandom.class, ThreadEnvironment.class)
                    .orShould()
                    .callMethod(Math.class, "random");

    @ArchTest
    static final ArchRule coreLogicUsesNoFilesOrSockets =
            noClasses()
                    .that()
                    .resideInAnyPackage(DETERMINISTIC_PACKAGES)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "java.io..",
                            "java.net..",
                            "java.nio.file..",
                            "java.nio.channels..",
                            "io.netty..",
                            "org.osgi.framework..",
                            "org.osgi.service.cm..",
                            "org.osgi.service.log..");

    /**
     * Only the code that hosts a broker group may depend on {@link GroupEngine}. Other code must
     * depend on the narrower interface of the feature that it uses.
     */
    @ArchTest
    static final ArchRule onlyTheHostUsesTheGroupEngine =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(
                            "io.waystation.broker.group", "io.waystation.broker.node")
                    .should()
                    .dependOnClassesThat()
                    .belongToAnyOf(GroupEngine.class);

    /**
     * Only the stores, the wiring and the exchange with backups and sites know earlier releases.
     */
    @ArchTest
    static final ArchRule featuresDoNotUseCompat =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(
                            "..compat",
                            "..conversion",
                            "io.waystation.controller",
                            "io.waystation.management.core.metadata",
                            "io.waystation.management.service",
                            "io.waystation.management.core.state",
                            "io.waystation.management.recovery.transfer")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.waystation..compat");

    @ArchTest
    static final ArchRule namesAreNotGeneric =
            noClasses()
                    .should()
                    .haveNameMatching(".*(Manager|Helper|Utils?|Impl)$")
                    .orShould()
                    .resideInAnyPackage("..common..", "..util..");

    @ArchTest
    static final ArchRule onlyLauncherWritesToConsole =
            noClasses()
                    .that()
                    .resideOutsideOfPackage("io.waystation.launcher..")
                    .should()
                    .accessField(System.class, "out")
                    .orShould()
                    .accessField(System.class, "err");

    /**
     * Limits each package to forty classes. The client's package is exempt, because it is released
     * API and cannot be split.
     */
    @ArchTest
    static void packagesHaveAtMostFortyClasses(JavaClasses classes) {
        Map<String, Long> sizes =
                classes.stream()
                        .filter(JavaClass::isTopLevelClass)
                        .filter(type -> !type.getPackageName().equals("io.waystation.client"))
                        .collect(groupingBy(JavaClass::getPackageName, TreeMap::new, counting()));
        sizes.values().removeIf(size -> size <= 40);
        assertEquals(Map.of(), sizes);
    }
}
