package io.waystation.management.security.directory;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.SearchRequest;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.security.directory.DirectorySettings.Kind;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the mapped groups that a user belongs to, directly or through other groups. Stateless. */
final class Memberships {
    static final int DEPTH_MAX = 10;
    static final int GROUPS_MAX = 1_000;

    /**
     * Active Directory's LDAP_MATCHING_RULE_IN_CHAIN, with which the server follows the nesting.
     */
    private static final String IN_CHAIN = "1.2.840.113556.1.4.1941";

    private Memberships() {}

    /**
     * Returns the user's groups among those that are mapped to roles, as the mapping spells them.
     *
     * @throws ManagementException NOT_ALLOWED if the user's groups exceed a limit, FAILED if the
     *     server fails
     */
    static List<String> mapped(
            DirectoryConnection connection, DirectorySettings settings, DirectoryUser user) {
        Predicate<String> isMember;
        if (settings.kind() == Kind.ACTIVE_DIRECTORY) {
            isMember =
                    group ->
                            connection.matches(
                                    user.dn(),
                                    Filter.createExtensibleMatchFilter(
                                            "memberOf", IN_CHAIN, false, group));
        } else {
            Set<DN> groups = all(connection, settings.groupBase(), user);
            isMember = group -> SettingsCheck.dn(group).filter(groups::contains).isPresent();
        }
        return settings.roles().groups().stream().distinct().filter(isMember).toList();
    }

    /**
     * Returns the roles that a user's mapped groups grant.
     *
     * @throws ManagementException NOT_ALLOWED if they grant none
     */
    static Grant grant(DirectorySettings settings, List<String> mapped) {
        return settings.roles()
                .grantOf(mapped::contains)
                .orElseThrow(() ->
                        Reason.NOT_ALLOWED.because(
                                "LDAP_NO_ROLE",
                                "The user is in no directory group that has a role"));
    }

    /** Walks up from the user with one search for each level. Skipping seen groups ends a cycle. */
    private static Set<DN> all(DirectoryConnection connection, String base, DirectoryUser user) {
        Set<DN> groups = new HashSet<>();
        List<Filter> members = new ArrayList<>(hasMember(user.dn()));
        user.uids().forEach(uid -> members.add(Filter.createEqualityFilter("memberUid", uid)));
        for (int depth = 1; !members.isEmpty(); depth++) {
            Filter level = Filter.createORFilter(members);
            members.clear();
            for (var group :
                    connection.search(base, level, GROUPS_MAX, SearchRequest.NO_ATTRIBUTES)) {
                if (SettingsCheck.dn(group.getDN()).filter(groups::add).isPresent()) {
                    members.addAll(hasMember(group.getDN()));
                }
            }
            if (groups.size() > GROUPS_MAX || (depth > DEPTH_MAX && !members.isEmpty())) {
                throw Reason.NOT_ALLOWED.because(
                        "LDAP_TOO_MANY_GROUPS",
                        "The user is in more than {0} groups, or in groups nested more than {1}"
                                + " deep; narrow the group base",
                        GROUPS_MAX,
                        DEPTH_MAX);
            }
        }
        return groups;
    }

    private static List<Filter> hasMember(String dn) {
        return List.of(
                Filter.createEqualityFilter("member", dn),
                Filter.createEqualityFilter("uniqueMember", dn));
    }
}
