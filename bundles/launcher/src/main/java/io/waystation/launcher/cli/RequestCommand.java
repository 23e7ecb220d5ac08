package io.waystation.launcher.cli;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.node.StoredBackups;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Base class of commands that forward their arguments to the route that their {@link Request}
 * names. Not thread-safe.
 *
 * <p>Each of the {@link Arguments} is sent under the name of its Java field, unless it is null: as
 * a variable of the path, or else in the query (GET, DELETE) or the JSON body. A mixin that is
 * named like a variable of the path is sent as its {@code toString} instead. The {@link Request}
 * says what {@code --dry-run} and {@code --yes} do.
 */
public abstract class RequestCommand extends ConsoleCommand {
    /** The values that every web server and proxy accepts as a segment of a path. */
    private static final Pattern PLAIN = Pattern.compile("\\w[\\w.,-]*");

    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

    private final Request request = Objects.requireNonNull(getClass().getAnnotation(Request.class));

    @Override
    public void run(ApiClient client) {
        show(send(client));
    }

    /** Returns the method and path that the current arguments select. */
    public final String route() {
        if (!isPreview() || !request.dryRun().isEmpty()) {
            return request.route();
        }
        return request.previewRoute().isEmpty()
                ? request.route().replaceFirst("\\w+", "GET")
                : request.previewRoute();
    }

    /** Returns the API's names of all that may be sent to the {@link #route}. */
    public final Set<String> sentNames() {
        Arguments arguments = arguments();
        Set<String> names = new TreeSet<>(arguments.names());
        names.removeIf(this::isUnsent);
        names.addAll(variables());
        names.addAll(flags(arguments).keySet());
        names.addAll(computedFields().keySet());
        return names;
    }

    /** Returns further fields to send, computed from {@link Request#unsent} arguments. */
    protected Map<String, ?> computedFields() {
        return Map.of();
    }

    /** Sends the request, and returns the response. */
    protected final JsonNode send(ApiClient client) {
        Arguments arguments = arguments();
        String[] route = route().split(" ", 2);
        String path = route[1];
        Map<String, Object> query = new TreeMap<>();
        for (String variable : variables()) {
            String value = text(arguments.get(variable));
            boolean isPlain = PLAIN.matcher(value).matches();
            // For a segment "-", the API takes the value from the query.
            path = path.replace("{" + variable + "}", isPlain ? value : "-");
            if (!isPlain) {
                query.put(variable, value);
            }
        }
        Map<String, Object> fields = fields(arguments);
        boolean isUpload = !request.upload().isEmpty();
        if (isUpload || route[0].equals("GET") || route[0].equals("DELETE")) {
            query.putAll(fields);
        }
        String target = path + encode(query);
        return switch (route[0]) {
            case "GET" -> client.get(target);
            case "DELETE" -> client.delete(target);
            case "PUT" -> client.put(target, fields);
            default ->
                    isUpload
                            ? client.upload(target, (Path) arguments.get(request.upload()))
                            : client.post(target, fields);
        };
    }

    /** Returns the fields of the query or the JSON body. */
    private Map<String, Object> fields(Arguments arguments) {
        Map<String, Object> fields = arguments.values();
        fields.keySet().removeIf(this::isUnsent);
        fields.keySet().removeAll(variables());
        fields.computeIfPresent(
                request.secret(), (_, file) -> StoredBackups.readSecret((Path) file));
        fields.putAll(flags(arguments));
        computedFields().forEach(fields::putIfAbsent);
        return fields;
    }

    private Map<String, Boolean> flags(Arguments arguments) {
        Map<String, Boolean> flags = new TreeMap<>();
        if (!request.dryRun().isEmpty() && isPreview()) {
            flags.put(request.dryRun(), true);
        }
        if (!request.yes().isEmpty()
                && arguments.isGiven(Arguments.YES)
                && !route().startsWith("GET")) {
            flags.put(request.yes(), true);
        }
        return flags;
    }

    private Arguments arguments() {
        return Arguments.of(this, variables());
    }

    private List<String> variables() {
        return VARIABLE.matcher(request.route()).results().map(match -> match.group(1)).toList();
    }

    private boolean isUnsent(String name) {
        return name.equals(request.upload()) || List.of(request.unsent()).contains(name);
    }

    /** Returns the columns that the current arguments select. */
    public final String[] columns() {
        return isPreview() && request.previewColumns().length > 0
                ? request.previewColumns()
                : request.columns();
    }

    /** Prints the response as the {@link Request} declares. Override it for other output. */
    protected void show(JsonNode response) {
        String[] columns = columns();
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

    /** Returns whether the command only previews. By default, that is with {@code --dry-run}. */
    public boolean isPreview() {
        return arguments().isGiven(Arguments.DRY_RUN);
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
