package io.waystation.management.security.directory;

import com.unboundid.ldap.sdk.Filter;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.TestReport;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.outbound.Outbound;

import java.util.List;

/** Runs the steps of a sign-in against every configured server, and reports them. Single-use. */
final class DirectoryProbe {
    private static final Filter ANY = Filter.createPresenceFilter("objectClass");

    private final DirectorySettings settings;
    private final Outbound outbound;
    private final TestReport.Builder report = new TestReport.Builder();
    private boolean isUserPending;

    DirectoryProbe(DirectorySettings settings, Outbound outbound) {
        this.settings = settings;
        this.outbound = outbound;
    }

    /**
     * Runs the test. The user is tried on one server only, so that a wrong password counts once
     * toward the directory's lockout.
     *
     * @param name a user to look up; empty to skip those steps
     * @param password that user's password; empty to skip its step
     */
    TestReport run(String name, String password) {
        isUserPending = !name.isEmpty();
        for (String server : settings.servers()) {
            TestReport _ = report.run(() -> test(server, name, password));
        }
        return report.build();
    }

    private void test(String server, String name, String password) {
        try (DirectoryConnection connection =
                DirectoryConnection.open(server, settings, outbound, report)) {
            requireEntries(connection, "user-base", List.of(settings.userBase()));
            requireEntries(connection, "group-base", List.of(settings.groupBase()));
            requireEntries(connection, "mapped-groups", settings.roles().groups());
            if (isUserPending) {
                isUserPending = false;
                testUser(connection, name, password);
            }
        }
    }

    private void requireEntries(DirectoryConnection connection, String step, List<String> dns) {
        List<String> _ =
                report.step(
                        step,
                        () -> {
                            dns.forEach(dn -> requireEntry(connection, dn));
                            return dns;
                        },
                        DirectoryProbe::join);
    }

    private static void requireEntry(DirectoryConnection connection, String dn) {
        if (!connection.matches(dn, ANY)) {
            throw Reason.NOT_FOUND.because(
                    "LDAP_NO_ENTRY",
                    "The entry {0} does not exist, or the bind account cannot read it",
                    dn);
        }
    }

    private void testUser(DirectoryConnection connection, String name, String password) {
        DirectoryUser user =
                report.step(
                        "find-user",
                        () ->
                                new UserSearch(connection, settings, System.currentTimeMillis())
                                        .bySignInName(name),
                        DirectoryUser::dn);
        if (!password.isEmpty()) {
            DirectoryUser _ =
                    report.step(
                            "password",
                            () -> {
                                connection.verifyPassword(user.dn(), password);
                                return user;
                            },
                            DirectoryUser::name);
        }
        List<String> groups =
                report.step(
                        "groups",
                        () -> Memberships.mapped(connection, settings, user),
                        DirectoryProbe::join);
        Grant _ = report.step("role", () -> Memberships.grant(settings, groups), Grant::toString);
    }

    private static String join(List<String> dns) {
        return String.join(" | ", dns);
    }
}
