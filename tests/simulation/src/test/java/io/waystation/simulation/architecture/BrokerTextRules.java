package io.waystation.simulation.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import io.waystation.client.Message;
import io.waystation.client.ReceivedMessage;
import io.waystation.internal.call.PreviousRelease;
import io.waystation.management.core.connect.Cluster;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.wire.body.TextTable;

/**
 * Checks that management gets records from the brokers, and no table of strings to parse. The
 * migration from RocketMQ is exempt, because it asks both products in RocketMQ's protocol.
 */
final class BrokerTextRules {
    private static final String STRING_TABLE = "java.util.Map<java.lang.String, java.lang.String>";

    @ArchTest
    static final ArchRule managementParsesNoTextOfABroker =
            noClasses()
                    .that()
                    .resideInAnyPackage(
                            "io.waystation.management..",
                            "io.waystation.webapp..",
                            "io.waystation.bridge..")
                    .should()
                    .accessTargetWhere(
                            DescribedPredicate.describe(
                                    "yields or parses a broker's table",
                                    BrokerTextRules::usesATable))
                    .because("a BrokerCall returns a record");

    private static boolean usesATable(JavaAccess<?> access) {
        if (access.getOriginOwner().isEquivalentTo(Cluster.class)
                && access.getOrigin().getName().equals("status")) {
            // It reads the previous release's status during a rolling upgrade.
            return false;
        }
        JavaClass owner = access.getTargetOwner();
        return owner.isEquivalentTo(TextTable.class)
                || owner.isEquivalentTo(PreviousRelease.class)
                || (owner.isEquivalentTo(ReplicaAlarm.class) && access.getName().equals("listIn"))
                || (isClientRequest(owner) && returnsATable(access));
    }

    /** A message's properties are an application's strings. */
    private static boolean isClientRequest(JavaClass owner) {
        return owner.getPackageName().equals("io.waystation.client")
                && !owner.isEquivalentTo(Message.class)
                && !owner.isEquivalentTo(ReceivedMessage.class);
    }

    private static boolean returnsATable(JavaAccess<?> access) {
        return access.getTarget().resolveMember().orElse(null) instanceof JavaMethod method
                && method.getReturnType().getName().equals(STRING_TABLE);
    }
}
