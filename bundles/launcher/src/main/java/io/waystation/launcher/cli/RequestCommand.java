package io.waystation.launcher.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Base class of commands that forward their arguments to the route that their {@link Request}
 * names. Not thread-safe.
 *
 * <p>Each option and parameter is sent under the name of its Java field, unless it is null: as a
 * variable of the path, or else in the query (GET, DELETE) or the JSON body. A mixin is sent only
 * as a variable of the path. The option {@code --dry-run} only changes the method to GET.
 */
public abstract class RequestCommand extends ConsoleCommand {
    /** The values that every web server and proxy accepts as a segment of a path. */
    private static final Pattern PLAIN = Pattern.compile("\\w[\\w.,-]*");

    private final Request request = Objects.requireNonNull(getClass().getAnnotation(Request.class));

    @Override
    public void run(ApiClient client) {
        show(send(client));
    }

    /** Returns the fields whose values are sent. */
    public final List<Field> arguments() {
        return fields().filter(field ->
                        isInPath(field)
                                || field.isAnnotationPresent(Parameters.class)
                                || field.isAnnotationPresent(Option.class))
                .filter(field ->
                        !isDryRun(field) && !List.of(request.unsent()).contains(field.getName()))
                .toList();
    }

    /** Returns further fields of the JSON body, computed from {@link Request#unsent} arguments. */
    protected Map<String, ?> computedFields() {
        return Map.of();
    }

    /** Sends the request, and returns the response. */
    protected final JsonNode send(ApiClient client) {
        String[] route = request.route().split(" ", 2);
        String method = isPreview() ? "GET" : route[0];
        String path = route[1];
        Map<String, Object> query = new TreeMap<>();
        Map<String, Object> body = new TreeMap<>(computedFields());
        for (Field field : arguments()) {
            Object value = read(field);
            if (value == null) {
                continue;
            }
            if (!isInPath(field)) {
                (method.equals("GET") || method.equals("DELETE") ? query : body)
                        .put(field.getName(), value);
            } else if (PLAIN.matcher(text(value)).matches()) {
                path = path.replace(variable(field), text(value));
            } else {
                // For a segment "-", the API takes the value from the query.
                path = path.replace(variable(field), "-");
                query.put(field.getName(), value);
            }
        }
        String target = path + encode(query);
        return switch (method) {
            case "GET" -> client.get(target);
            case "DELETE" -> client.delete(target);
            case "PUT" -> client.put(target, body);
            default -> client.post(target, body);
        };
    }

    /** Prints the response as the {@link Request} declares. Override it for other output. */
    protected void show(JsonNode response) {
        String[] columns = isPreview() ? request.previewColumns() : request.columns();
        JsonNode rows = request.rows().isEmpty() ? response : response.path(request.rows());
        if (!request.text().isEmpty()) {
            out().println(isJson() ? response : response.path(request.text()).asText());
            out().flush();
        } else if (columns.length > 0 && rows.isObject()) {
            printOne(rows, columns);
        } else if (columns.length > 0) {
            print(rows, columns);
        } else if (!isPiped() && !isJson() && !isPreview()) {
            out().println("Done.");
            out().flush();
        }
    }

    /** Returns whether {@code --dry-run} is given. Override it if the option is in a group. */
    public boolean isPreview() {
        return fields().anyMatch(field -> isDryRun(field) && Objects.equals(read(field), true));
    }

    private Stream<Field> fields() {
        return Stream.<Class<?>>iterate(
                        getClass(), type -> type != RequestCommand.class, Class::getSuperclass)
                .flatMap(type -> Stream.of(type.getDeclaredFields()));
    }

    private boolean isInPath(Field field) {
        return request.route().contains(variable(field));
    }

    private static String variable(Field field) {
        return "{" + field.getName() + "}";
    }

    private static boolean isDryRun(Field field) {
        Option option = field.getAnnotation(Option.class);
        return option != null && List.of(option.names()).contains("--dry-run");
    }

    private @Nullable Object read(Field field) {
        try {
            field.setAccessible(true);
            return field.get(this);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String encode(Map<String, Object> query) {
        StringJoiner encoded = new StringJoiner("&", "?", "").setEmptyValue("");
        query.forEach((name, value) -> encoded.add(name + "=" + ApiClient.encoded(text(value))));
        return encoded.toString();
    }

    private static String text(Object value) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value.toString();
    }
}
