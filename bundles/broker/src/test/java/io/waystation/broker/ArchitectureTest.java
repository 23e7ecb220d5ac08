package io.waystation.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Checks that the deterministic core uses no system clock, threads, randomness or I/O, so that it
 * can run under the simulator.
 */
@AnalyzeClasses(
        packages = "io.waystation.broker",
        importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {
    private static final String GROUP = "io.waystation.broker.group..";
    private static final String SINGLE = "io.waystation.broker.single..";

    @ArchTest
    static final ArchRule readsNoClock =
            noClasses()
                    .that()
                    .resideInAnyPackage(GROUP, SINGLE)
                    .should()
                    .callMethod(System.class, "nanoTime")
                    .orShould()
                    .callMethod(System.class, "currentTimeMillis")
                    .orShould()
                    .dependOnClassesThat()
                    .areAssignableTo(Instant.class)
                    .orShould()
                    .dependOnClassesThat()
                    .haveFullyQualifiedName("java.util.Date");

    @ArchTest
    static final ArchRule usesNoThreadsOrRandomness =
            noClasses()
                    .that()
                    .resideInAnyPackage(GROUP, SINGLE)
                    .should()
                    .dependOnClassesThat()
                    .areAssignableTo(Thread.class)
                    .orShould()
                    .dependOnClassesThat()
                    .areAssignableTo(ExecutorService.class)
                    .orShould()
                    .dependOnClassesThat()
                    .areAssignableTo(ThreadLocalRandom.class)
                    .orShould()
                    .callMethod(Math.class, "random");

    @ArchTest
    static final ArchRule touchesNeitherFilesNorSockets =
            noClasses()
                    .that()
                    .resideInAnyPackage(GROUP, SINGLE)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "java.io..", "java.net..", "java.nio.file..", "java.nio.channels..");

    @ArchTest
    static final ArchRule groupDoesNotDependOnOuterPackages =
            noClasses()
                    .that()
                    .resideInAnyPackage(GROUP)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.waystation.broker.acl..",
                            "io.waystation.broker.filter..",
                            "io.waystation.broker.node..",
                            "io.waystation.broker.remoting..",
                            "io.waystation.broker.single..",
                            "io.waystation.wire..",
                            "io.netty..");

    @ArchTest
    static final ArchRule singleUsesNothingButTheSpi =
            noClasses()
                    .that()
                    .resideInAPackage(SINGLE)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(
                            "io.waystation.broker.group..",
                            "io.waystation.broker.acl..",
                            "io.waystation.broker.filter..",
                            "io.waystation.broker.node..",
                            "io.waystation.broker.remoting..",
                            "io.waystation.wire..");
}
