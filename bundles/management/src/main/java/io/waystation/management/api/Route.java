package io.waystation.management.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.waystation.management.Body;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Omissions.Tracked;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A parsed {@link Endpoint}.
 *
 * @param verb the HTTP method
 * @param segments the path segments; a variable is enclosed in braces
 */
record Route(String verb, List<String> segments, Endpoint endpoint, Method method) {
    static final String BINARY = "application/octet-stream";

    static Stream<Route> declaredBy(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(Endpoint.class))
                .map(Route::of);
    }

    private static Route of(Method method) {
        Endpoint endpoint = Objects.requireNonNull(method.getAnnotation(Endpoint.class));
        String[] parts = endpoint.route().split(" ", 2);
        return new Route(parts[0], split(parts[1]), endpoint, method);
    }

    static List<String> split(String path) {
        return List.of(path.split("/"));
    }

    String path() {
        return String.join("/", segments);
    }

    /**
     * Returns the path with its variable names removed, followed by the HTTP method. Routes that
     * match the same requests have the same pattern. When patterns are sorted, literal segments
     * come before variables.
     */
    String pattern() {
        return path().replaceAll("\\{\\w+}", "{}") + " " + verb;
    }

    boolean matches(String requestVerb, List<String> path) {
        return verb.equals(requestVerb)
                && path.size() == segments.size()
                && IntStream.range(0, path.size())
                        .allMatch(i ->
                                segments.get(i).startsWith("{")
                                        || segments.get(i).equals(path.get(i)));
    }

    List<String> variables() {
        return segments.stream()
                .filter(segment -> segment.startsWith("{"))
                .map(segment -> segment.substring(1, segment.length() - 1))
                .toList();
    }

    /** Returns the method parameters that are bound by name to query parameters or body fields. */
    List<Parameter> fields() {
        return Stream.of(method.getParameters())
                .skip(variables().size())
                .filter(each ->
                        !each.isAnnotationPresent(Body.class)
                                && each.getType() != OutputStream.class)
                .toList();
    }

    private List<String> fieldNames() {
        return Stream.concat(
                        fields().stream().map(Parameter::getName),
                        isPageable() ? Page.PARAMETERS.stream() : Stream.empty())
                .toList();
    }

    Optional<Parameter> wholeBody() {
        return Stream.of(method.getParameters())
                .filter(each -> each.isAnnotationPresent(Body.class))
                .findFirst();
    }

    boolean isUpload() {
        return wholeBody().filter(body -> body.getType() == byte[].class).isPresent();
    }

    boolean isDownload() {
        return List.of(method.getParameterTypes()).contains(OutputStream.class);
    }

    boolean isGet() {
        return verb.equals("GET");
    }

    boolean hasFieldsInQuery() {
        return isGet() || verb.equals("DELETE") || wholeBody().isPresent();
    }

    /**
     * Returns whether the router pages the result. It does not page a method that has its own
     * paging parameters.
     */
    boolean isPageable() {
        return isGet()
                && method.getReturnType() == List.class
                && fields().stream().map(Parameter::getName).noneMatch(Page.PARAMETERS::contains);
    }

    /**
     * Binds a request to the endpoint method's parameters, invokes the method on {@code target},
     * and sends its result as the response.
     */
    void run(Object target, ApiRequest request, byte[] body, ApiResponse response)
            throws IOException {
        Object[] arguments = arguments(request, body, response);
        Tracked<Optional<Object>> result =
                Omissions.track(
                        () -> Optional.ofNullable(Reflection.invoke(method, target, arguments)));
        send(result.value().orElse(null), request, response.omitting(result.groups()));
    }

    private void send(@Nullable Object value, ApiRequest request, ApiResponse response)
            throws IOException {
        Object result = value;
        if (result instanceof Optional<?> optional) {
            result =
                    optional.orElseThrow(() ->
                            Reason.NOT_FOUND.because(
                                    "NO_RESOURCE", "{0} does not exist", request.path()));
        }
        if (isPageable() && result instanceof List<?> all) {
            Page.of(request.query()).send(all, response);
        } else if (result != null) {
            response.json(200, result);
        } else if (!isDownload()) {
            response.begin(204, Map.of());
        }
    }

    private Object[] arguments(ApiRequest request, byte[] body, ApiResponse response)
            throws IOException {
        ObjectNode query = Json.MAPPER.createObjectNode();
        request.query().forEach(query::put);
        query.remove(Forwarder.PARAMETER);
        List<@Nullable Object> arguments = new ArrayList<>();
        Parameter[] parameters = method.getParameters();
        for (String name : variables()) {
            String text = split(request.path()).get(segments.indexOf("{" + name + "}"));
            // The web server rejects an encoded '/' or '%' in a path. A client can instead put "-"
            // in the path and pass the value as a query parameter, as in "-?name=...".
            JsonNode value =
                    text.equals("-") && query.has(name)
                            ? query.remove(name)
                            : TextNode.valueOf(text);
            arguments.add(
                    Binder.convert(
                            name, value, parameters[arguments.size()].getParameterizedType()));
        }
        JsonNode source = fieldSource(query, body);
        Binder.checkUnknown(source, fieldNames());
        for (Parameter parameter :
                List.of(parameters).subList(arguments.size(), parameters.length)) {
            if (parameter.getType() == OutputStream.class) {
                arguments.add(response.begin(200, Map.of("Content-Type", BINARY)));
            } else if (parameter.isAnnotationPresent(Body.class)) {
                arguments.add(
                        isUpload()
                                ? body
                                : Binder.convert(
                                        "body",
                                        Json.parseObject(body),
                                        parameter.getParameterizedType()));
            } else {
                arguments.add(Binder.field(source, parameter));
            }
        }
        return arguments.toArray();
    }

    /**
     * Returns the source of the route's fields: either the query string or the JSON body. A request
     * with fields in the other location is rejected. Ignoring a misplaced filter could make the
     * request affect all objects.
     */
    private JsonNode fieldSource(JsonNode query, byte[] body) {
        JsonNode json =
                wholeBody().isPresent() ? Json.MAPPER.createObjectNode() : Json.parseObject(body);
        if (!(hasFieldsInQuery() ? json : query).isEmpty()) {
            throw Reason.INVALID.because(
                    "ARGUMENTS_MISPLACED",
                    "This request takes its arguments in the {0}",
                    hasFieldsInQuery() ? "query" : "JSON body");
        }
        return hasFieldsInQuery() ? query : json;
    }
}
