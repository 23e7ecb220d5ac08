package io.waystation.management.security.directory;

import io.waystation.controller.KeyValues;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.TestReport;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.state.KeyValueCache;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Configures and tests the cluster's LDAP sign-in on behalf of one operator. Thread-safe. */
public final class LdapSignIn {
    public static final Action SEE_LDAP = Action.of("SEE_LDAP", Role.ADMINISTRATOR);
    public static final Action CHANGE_LDAP = Action.of("CHANGE_LDAP", Role.ADMINISTRATOR);
    public static final Action REMOVE_LDAP = Action.of("REMOVE_LDAP", Role.ADMINISTRATOR);
    public static final Action TEST_LDAP = Action.of("TEST_LDAP", Role.ADMINISTRATOR);

    private static final String TARGET = "ldap";

    private final ActionContext context;
    private final KeyValueCache shared;

    public LdapSignIn(ActionContext context, KeyValueCache shared) {
        this.context = context;
        this.shared = shared;
    }

    /** Returns the settings without the bind password, or empty if there are none. */
    @Endpoint(
            route = "GET /sign-in/ldap",
            action = "SEE_LDAP",
            summary = "Returns the LDAP sign-in settings, without the bind password")
    public Optional<DirectorySettings> read() {
        return context.read(SEE_LDAP, () -> visible(shared.current()));
    }

    private static Optional<DirectorySettings> visible(KeyValues values) {
        return DirectorySettings.STORED.read(values).map(DirectorySettings::withoutSecret);
    }

    @Endpoint(
            route = "PUT /sign-in/ldap",
            action = "CHANGE_LDAP",
            summary = "Replaces the LDAP sign-in settings of all nodes")
    void put(@Body DirectorySettings settings) {
        change(_ -> true, settings);
    }

    /**
     * Replaces the settings of all nodes. Running sessions follow them at their next check.
     *
     * @param seen the settings that the operator last read; null if there were none
     * @throws ManagementException INVALID if a setting is wrong; CONFLICT if the settings have
     *     changed since they were read
     */
    public void save(@Nullable DirectorySettings seen, DirectorySettings desired) {
        change(Optional.ofNullable(seen)::equals, desired);
    }

    private void change(
            Predicate<Optional<DirectorySettings>> isExpected, DirectorySettings desired) {
        context.change(
                CHANGE_LDAP,
                new Change(TARGET, describeStored(), describe(desired)),
                () -> {
                    shared.change(now -> changes(now, isExpected, desired));
                });
    }

    private static Map<String, String> changes(
            KeyValues now,
            Predicate<Optional<DirectorySettings>> isExpected,
            DirectorySettings desired) {
        if (!isExpected.test(visible(now))) {
            throw Reason.CONFLICT.because(
                    "LDAP_MODIFIED", "LDAP sign-in was modified concurrently; reload and retry");
        }
        desired.roles().requireRoles(now);
        return DirectorySettings.STORED.changes(
                SettingsCheck.complete(desired, DirectorySettings.STORED.read(now)));
    }

    /** Deletes the settings. The sessions of directory users end at their next check. */
    @Endpoint(
            route = "DELETE /sign-in/ldap",
            action = "REMOVE_LDAP",
            summary = "Deletes the LDAP sign-in settings")
    public void remove() {
        context.change(
                REMOVE_LDAP,
                new Change(TARGET, describeStored(), ""),
                () -> shared.change(_ -> DirectorySettings.STORED.removal()));
    }

    /**
     * Tests settings from this node, without storing them.
     *
     * @param settings the settings to test; null for the stored ones
     * @param name a user whose groups and role to look up; may be empty
     * @param password that user's password, to verify it too; may be empty
     * @throws ManagementException INVALID if a setting is malformed, NOT_FOUND if there are none
     */
    @Endpoint(
            route = "POST /sign-in/ldap/test",
            action = "TEST_LDAP",
            summary = "Tests the given or the stored LDAP settings, and names the step that fails")
    public TestReport test(
            @Nullable DirectorySettings settings,
            @Default("") String name,
            @Default("") String password) {
        return context.apply(
                TEST_LDAP,
                new Change(name, "", settings == null ? "" : describe(settings)),
                () ->
                        new DirectoryProbe(toTest(settings), Outbound.in(shared.current()))
                                .run(Directory.userName(name), password));
    }

    private DirectorySettings toTest(@Nullable DirectorySettings given) {
        Optional<DirectorySettings> stored = DirectorySettings.STORED.read(shared.current());
        if (given != null) {
            return SettingsCheck.complete(given, stored);
        }
        return stored.orElseThrow(() ->
                Reason.NOT_FOUND.because("LDAP_NOT_CONFIGURED", "LDAP sign-in is not configured"));
    }

    /** Unreadable settings must not prevent their removal. */
    private String describeStored() {
        try {
            return visible(shared.current()).map(DirectorySettings::toString).orElse("");
        } catch (ManagementException e) {
            return e.getMessage();
        }
    }

    /** Omits settings with a malformed URL, which may contain a password. */
    private static String describe(DirectorySettings settings) {
        try {
            settings.servers().forEach(DirectoryServer::parse);
            return settings.toString();
        } catch (ManagementException e) {
            return "";
        }
    }
}
