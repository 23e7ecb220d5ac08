package io.waystation.management.api;

import io.waystation.management.Action;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.acl.ClientUsersApi;
import io.waystation.management.alert.AlertsApi;
import io.waystation.management.backup.BackupsApi;
import io.waystation.management.cluster.BrokerGroupsApi;
import io.waystation.management.cluster.NodesApi;
import io.waystation.management.config.ConfigurationApi;
import io.waystation.management.jms.JmsApi;
import io.waystation.management.messaging.ConsumerGroupsApi;
import io.waystation.management.messaging.MessagesApi;
import io.waystation.management.messaging.TopicsApi;
import io.waystation.management.plugin.PluginsApi;
import io.waystation.management.service.Operator;
import io.waystation.management.setup.NodeSetupApi;
import io.waystation.management.site.SitesApi;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The route table, built at the first request from the {@link Endpoint} methods of the features. A
 * feature is a type that an accessor of {@link Operator} returns. Thread-safe.
 */
final class Routes {

    /**
     * The adapter classes. An adapter is a record that wraps one or more features and declares
     * endpoints that delegate to them. It is used where an endpoint's parameters or result differ
     * from those of the feature's method.
     */
    private static final List<Class<?>> ADAPTERS =
            List.of(
                    AlertsApi.class,
                    AuditApi.class,
                    BackupsApi.class,
                    BrokerGroupsApi.class,
                    ClientUsersApi.class,
                    ConfigurationApi.class,
                    ConsumerGroupsApi.class,
                    JmsApi.class,
                    MessagesApi.class,
                    NodeSetupApi.class,
                    NodesApi.class,
                    OperatorApi.class,
                    PluginsApi.class,
                    SitesApi.class,
                    TopicsApi.class);

    private static final Map<Class<?>, Method> FEATURES =
            Stream.of(Operator.class.getMethods())
                    .filter(method -> method.getParameterCount() == 0)
                    .filter(
                            method ->
                                    method.getReturnType()
                                            .getName()
                                            .startsWith(Action.class.getPackageName()))
                    .collect(Collectors.toMap(Method::getReturnType, method -> method));

    static final Map<String, Action> ACTIONS =
            FEATURES.keySet().stream()
                    .flatMap(feature -> Stream.of(feature.getFields()))
                    .filter(field -> field.getType() == Action.class)
                    .map(Routes::constant)
                    .collect(Collectors.toUnmodifiableMap(Action::name, action -> action));

    private static final List<Route> ALL =
            Stream.of(List.<Class<?>>of(PublicApi.class), ADAPTERS, FEATURES.keySet())
                    .flatMap(Collection::stream)
                    .flatMap(Route::declaredBy)
                    .sorted(Comparator.comparing(Route::pattern))
                    .toList();

    private Routes() {}

    static List<Route> all() {
        return ALL;
    }

    static Route find(ApiRequest request) {
        List<String> path = Route.split(request.path());
        return ALL.stream()
                .filter(route -> route.matches(request.method(), path))
                .findFirst()
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.NOT_FOUND,
                                        "The API has no such route; see /api/v1/openapi.json"));
    }

    static boolean isPublic(Route route) {
        return route.method().getDeclaringClass() == PublicApi.class;
    }

    static Action action(Route route) {
        String name = route.endpoint().action();
        return Objects.requireNonNull(
                ACTIONS.get(name), () -> "No feature declares the action " + name);
    }

    /**
     * Returns the feature or adapter instance on which the route's method is invoked for the given
     * user.
     */
    static Object target(Route route, Operator operator) {
        return instance(route.method().getDeclaringClass(), operator);
    }

    private static Object instance(Class<?> type, Operator operator) {
        if (type == Operator.class) {
            return operator;
        }
        Method accessor = FEATURES.get(type);
        if (accessor != null) {
            return Objects.requireNonNull(Reflection.invoke(accessor, operator));
        }
        Constructor<?> adapter = Reflection.canonicalConstructor(type);
        return Reflection.construct(
                adapter,
                Stream.of(adapter.getParameterTypes())
                        .map(feature -> instance(feature, operator))
                        .toArray());
    }

    private static Action constant(Field field) {
        try {
            return (Action) field.get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
