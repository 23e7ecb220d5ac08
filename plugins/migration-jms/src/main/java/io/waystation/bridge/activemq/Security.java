package io.waystation.bridge.activemq;

import io.waystation.internal.access.ClientKeys;
import io.waystation.management.ManagementException;
import io.waystation.management.security.acl.ClientUser;
import io.waystation.management.security.acl.ClientUserRules;
import io.waystation.management.security.acl.ClientUsers;
import io.waystation.management.security.acl.NewClientUser;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Translates the plugins that decide who may do what. Not thread-safe. */
final class Security {
    private static final String SIMPLE = "simpleAuthenticationPlugin";
    private static final String JAAS = "jaasAuthenticationPlugin";
    private static final String AUTHORIZATION = "authorizationPlugin";

    /** The plugins that are known to deny nothing. */
    private static final Set<String> HARMLESS =
            UnreadParts.words(
                    """
                    connectionDotFilePlugin destinationDotFilePlugin
                    destinationsPlugin discardingDLQBrokerPlugin forcePersistencyModeBrokerPlugin
                    loggingBrokerPlugin multicastTraceBrokerPlugin openTelemetryPlugin redeliveryPlugin
                    runtimeConfigurationPlugin statisticsBrokerPlugin timeStampingBrokerPlugin
                    traceBrokerPathPlugin udpTraceBrokerPlugin virtualSelectorCacheBrokerPlugin
                    """);

    private final Report report;
    private final Map<String, ClientUser> existing;
    private final List<NewClientUser> users = new ArrayList<>();
    private final boolean isRestricted;

    /**
     * Reads the plugins of a broker.
     *
     * @param existing the cluster's client users by name, which an import never changes
     */
    Security(
            Element broker,
            GivenFiles files,
            Set<Target> declared,
            Map<String, ClientUser> existing,
            Report report) {
        this.report = report;
        this.existing = existing;
        List<Element> guards = guards(broker);
        isRestricted = !guards.isEmpty();
        if (!isRestricted) {
            report.different(
                    broker.place(),
                    Text.of(
                            "ACTIVEMQ_OPEN",
                            "ActiveMQ admits everybody. The import does not change the cluster's"
                                    + " access control"));
            return;
        }
        try {
            translate(guards, files, declared);
        } catch (UnknownRestriction e) {
            report.unsupported(e.element, e.detail);
            for (Element guard : guards) {
                if (!guard.name.equals("broker")) {
                    guard.dismiss();
                }
                report.unsupported(
                        guard.place(),
                        Text.of(
                                "ACTIVEMQ_NO_USERS",
                                "No user or permission is imported, because of line {0}",
                                e.element.place().line()));
            }
        }
    }

    /** Returns whether ActiveMQ may refuse some clients. */
    boolean isRestricted() {
        return isRestricted;
    }

    /** Returns the users to import, including those that exist with the same permissions. */
    List<NewClientUser> users() {
        return users;
    }

    /** Returns the elements that may restrict access; the broker itself if an attribute may. */
    private static List<Element> guards(Element broker) {
        List<Element> guards = new ArrayList<>();
        broker.read("plugins").stream()
                .flatMap(plugins -> plugins.children.stream())
                .filter(plugin -> !HARMLESS.contains(plugin.name))
                .forEach(guards::add);
        broker.children.stream()
                .filter(child -> child.name.matches("property|messageAuthorizationPolicy"))
                .forEach(guards::add);
        if (broker.unreadAttributes().stream()
                .anyMatch(key -> key.matches("(plugins|messageAuthorizationPolicy)(-ref)?"))) {
            guards.add(broker);
        }
        return guards;
    }

    private void translate(List<Element> guards, GivenFiles files, Set<Target> declared)
            throws UnknownRestriction {
        Element authentication = null;
        AuthorizationMap map = null;
        for (Element guard : guards) {
            if (authentication == null && (guard.name.equals(SIMPLE) || guard.name.equals(JAAS))) {
                authentication = guard;
            } else if (map == null && guard.name.equals(AUTHORIZATION)) {
                map = new AuthorizationMap(guard);
            } else {
                throw new UnknownRestriction(guard);
            }
        }
        if (authentication == null) {
            throw new UnknownRestriction(guards.getFirst());
        }
        authentication.read();
        List<Login> logins =
                authentication.name.equals(JAAS)
                        ? Login.ofJaas(authentication, files, report)
                        : Login.ofSimple(authentication);
        report.takenOver(authentication.place(), Text.EMPTY);
        if (authentication.flag("anonymousAccessAllowed", false)) {
            report.unsupported(
                    authentication.place(),
                    Text.of("ACTIVEMQ_ANONYMOUS", "Clients without a user are refused"));
        }
        if (map != null) {
            map.translate(
                    logins.stream().map(Login::groups).collect(Collectors.toSet()),
                    declared,
                    report);
        }
        for (Login login : logins) {
            add(
                    login,
                    map == null
                            ? Optional.of(AuthorizationMap.unrestricted(login.name()))
                            : map.user(login));
        }
    }

    private void add(Login login, Optional<ClientUser> translated) {
        Optional<Text> obstacle = obstacle(login, translated);
        if (obstacle.isPresent()) {
            report.unsupported(login.place(), obstacle.get());
            return;
        }
        ClientUser user = translated.orElseThrow();
        ClientUser seen = existing.get(login.name());
        if (seen != null && !seen.equals(user)) {
            report.unsupported(
                    login.place(),
                    Text.of(
                            "ACTIVEMQ_USER_DIFFERS",
                            "A client user of this name has other permissions, and is not changed."
                                    + " To replace it, delete it and repeat the import"));
            return;
        }
        boolean isUsable = isSecretKey(login.password());
        users.add(new NewClientUser(user, isUsable ? login.password() : ""));
        if (seen != null) {
            report.takenOver(
                    login.place(),
                    Text.of(
                            "ACTIVEMQ_USER_EXISTS",
                            "The client user exists, and keeps its secret key"));
        } else if (isUsable) {
            report.takenOver(login.place(), Text.EMPTY);
        } else {
            report.different(
                    login.place(),
                    Text.of(
                            "ACTIVEMQ_PASSWORD",
                            "The password is encrypted, unknown, or not 8 to 100 ASCII characters."
                                    + " Rotate the user's secret key to obtain one"));
        }
    }

    private static Optional<Text> obstacle(Login login, Optional<ClientUser> user) {
        if (login.name().equals(ClientUsers.NODE_ACCESS_KEY)) {
            return Optional.of(Text.of("ACTIVEMQ_USER_RESERVED", "This name is reserved"));
        }
        try {
            ClientUserRules.check(user.orElseThrow(IllegalArgumentException::new));
            return Optional.empty();
        } catch (ManagementException e) {
            return Optional.of(e.text());
        } catch (IllegalArgumentException _) {
            return Optional.of(
                    Text.of(
                            "ACTIVEMQ_USER_SIZE",
                            "The user has too many permissions. Replace its entries with fewer"
                                    + " patterns"));
        }
    }

    private static boolean isSecretKey(String password) {
        try {
            ClientKeys.checkSecretKey(password);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
