package io.waystation.webapp.api;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.alert.ClusterSettings;
import io.waystation.management.alert.Setting;
import io.waystation.management.auth.ApiToken;
import io.waystation.management.backup.BackupRun;
import io.waystation.management.backup.Backups;
import io.waystation.management.cluster.HandOver;
import io.waystation.management.cluster.Node;
import io.waystation.management.connect.Topic;
import io.waystation.management.messaging.MessageDraft;
import io.waystation.management.metrics.Period;
import io.waystation.management.quarantine.Republished;
import io.waystation.management.service.Management;
import io.waystation.management.service.Operator;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The HTTP API, {@code /api/v1}: JSON in and out, the same service and permissions as the console.
 * {@code openapi.json} describes it. A token goes with each request in its header, so no other page
 * can make a browser send one.
 */
public final class ApiServlet extends HttpServlet {

    private static final long serialVersionUID = 1;

    private static final String BEARER = "Bearer ";
    private static final JsonMapper JSON = new JsonMapper();

    private final transient Management management;
    private final transient Tokens tokens = new Tokens();

    public ApiServlet(Management management) {
        this.management = management;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        response.setHeader("Cache-Control", "no-store");
        try {
            Object answer = answer(request);
            if (answer == null) {
                response.setStatus(HttpServletResponse.SC_NO_CONTENT);
            } else {
                write(response, HttpServletResponse.SC_OK, answer);
            }
        } catch (ManagementException e) {
            write(
                    response,
                    status(e.reason()),
                    Map.of("reason", e.reason().name(), "message", e.getMessage()));
        }
    }

    private static int status(Reason reason) {
        return switch (reason) {
            case NOT_SIGNED_IN, WRONG_SECRET -> 401;
            case LOCKED -> 429;
            case NOT_ALLOWED -> 403;
            case INVALID -> 400;
            case NOT_FOUND -> 404;
            case CONFLICT -> 409;
            case FAILED -> 503;
        };
    }

    private static void write(HttpServletResponse response, int status, Object body)
            throws IOException {
        response.setStatus(status);
        response.setContentType("application/json");
        response.getOutputStream().write(JSON.writeValueAsBytes(body));
    }

    private @Nullable Object answer(HttpServletRequest request) throws IOException {
        String path = request.getPathInfo() == null ? "/" : request.getPathInfo();
        if (path.startsWith(JmsApi.PREFIX)) {
            return new JmsApi(operator(request).jms(), request).answer();
        }
        String[] parts = path.substring(1).split("/", 3);
        String name = parts.length > 1 ? parts[1] : "";
        return switch (request.getMethod() + " " + pattern(parts)) {
            case "GET openapi.json" -> description();
            case "POST set-up" -> setUp(request);
            case "POST session" -> signIn(request);
            case "DELETE session" -> nothing(() -> tokens.end(token(request)));
            case "GET status" -> operator(request).status();
            case "GET alarms" -> operator(request).alarms().list();
            case "POST alarms/{name}" -> nothing(operator(request).alarms()::tellTest);
            case "GET settings" -> operator(request).settings().read();
            case "POST settings" -> change(operator(request).settings(), body(request));
            case "GET history" ->
                    operator(request)
                            .history()
                            .read(choice(Period.values(), parameter(request, "last")));
            case "GET broker-groups" -> operator(request).brokerGroups().list();
            case "GET broker-groups/{name}" -> operator(request).brokerGroups().get(name);
            case "GET broker-groups/{name}/history" ->
                    operator(request).brokerGroups().history(name);
            case "GET broker-groups/{name}/hand-over" ->
                    operator(request)
                            .brokerGroups()
                            .previewHandOver(name, parameter(request, "to"));
            case "POST broker-groups/{name}/hand-over" ->
                    operator(request).brokerGroups().handOver(name, body(request).text("to"));
            case "GET broker-groups/{name}/unclean-election" ->
                    operator(request)
                            .brokerGroups()
                            .previewUncleanElection(name, parameter(request, "node"));
            case "POST broker-groups/{name}/unclean-election" ->
                    operator(request).brokerGroups().electUnclean(name, body(request).text("node"));
            case "GET broker-groups/{name}/add-replica" ->
                    operator(request)
                            .brokerGroups()
                            .previewAddReplica(name, parameter(request, "node"));
            case "POST broker-groups/{name}/add-replica" ->
                    operator(request).brokerGroups().addReplica(name, body(request).text("node"));
            case "GET broker-groups/{name}/remove-replica" ->
                    operator(request)
                            .brokerGroups()
                            .previewRemoveReplica(name, parameter(request, "node"));
            case "POST broker-groups/{name}/remove-replica" ->
                    operator(request)
                            .brokerGroups()
                            .removeReplica(name, body(request).text("node"));
            case "GET broker-groups/{name}/retention" -> operator(request).retention().status(name);
            case "POST broker-groups/{name}/retention/release" ->
                    RetentionApi.release(operator(request), name, body(request));
            case "POST broker-groups/{name}/retention/resume" ->
                    RetentionApi.resume(operator(request), name, body(request));
            case "GET configuration" -> operator(request).configuration().state();
            case "GET configuration/{name}" ->
                    ConfigurationApi.get(operator(request).configuration(), name);
            case "POST configuration", "POST configuration/{name}" ->
                    ConfigurationApi.post(operator(request).configuration(), name, body(request));
            case "POST node-setup" -> NodeSetupApi.post(operator(request).setup(), body(request));
            case "GET node-setup" -> NodeSetupApi.get(operator(request).setup());
            case "POST invitations" -> Map.of("invitation", operator(request).setup().invite());
            case "GET cluster" ->
                    UpgradeApi.get(
                            operator(request).upgrades(),
                            request.getParameter(UpgradeApi.IGNORE_NODES));
            case "POST cluster/{name}" ->
                    UpgradeApi.post(operator(request).upgrades(), name, body(request));
            case "GET nodes" -> operator(request).nodes().list();
            case "GET balance" -> operator(request).nodes().previewBalance();
            case "POST balance" -> handedOver(operator(request).nodes()::balance);
            case "POST nodes/{name}/hand-over" ->
                    handedOver(done -> operator(request).nodes().handOver(name, done));
            case "GET nodes/{name}/drain" -> operator(request).nodes().previewDrain(name);
            case "POST nodes/{name}/drain" -> operator(request).nodes().drain(name);
            case "POST nodes/{name}/undrain" -> undrain(operator(request), name);
            case "GET nodes/{name}/restart" -> operator(request).nodes().previewRestart(name);
            case "POST nodes/{name}/restart" ->
                    nothing(() -> operator(request).nodes().restart(name));
            case "GET voters" -> operator(request).voters().list();
            case "GET voters/{name}/add" -> operator(request).voters().previewAdd(names(name));
            case "POST voters/{name}/add" -> operator(request).voters().add(names(name));
            case "GET voters/{name}/remove" ->
                    operator(request).voters().previewRemove(names(name));
            case "POST voters/{name}/remove" -> operator(request).voters().remove(names(name));
            case "GET backups" -> operator(request).backups().list();
            case "POST backups" -> backUp(operator(request), body(request));
            case "GET backups/{name}" ->
                    operator(request).backups().previewRestore(parameter(request, "folder"));
            case "POST backups/{name}" -> backups(operator(request), name, body(request));
            case "GET dr" -> operator(request).sites().status();
            case "POST dr/{name}" -> SitesApi.post(operator(request).sites(), name, body(request));
            case "GET quarantine" -> operator(request).quarantines().list();
            case "GET quarantine/{name}/messages" ->
                    operator(request)
                            .quarantines()
                            .messages(name, number(parameter(request, "from")));
            case "POST quarantine/{name}/republish" ->
                    republish(operator(request), name, body(request));
            case "DELETE quarantine/{name}" ->
                    nothing(() -> operator(request).quarantines().remove(name));
            case "GET topics" -> operator(request).topics().list(false);
            case "GET topics/{name}" ->
                    operator(request)
                            .topics()
                            .find(name)
                            .orElseThrow(
                                    () ->
                                            new ManagementException(
                                                    Reason.NOT_FOUND, "no topic " + name));
            case "POST topics" -> create(operator(request), body(request));
            case "POST topics/{name}/local-first" ->
                    operator(request).topics().localFirst(name, body(request).flag("on"));
            case "GET spread" ->
                    operator(request).topics().previewSpread(groups(parameter(request, "groups")));
            case "GET topics/{name}/spread" ->
                    operator(request)
                            .topics()
                            .previewSpread(name, groups(parameter(request, "groups")));
            case "POST topics/{name}/spread" ->
                    operator(request).topics().spread(name, groups(body(request).text("groups")));
            case "DELETE topics/{name}" -> nothing(() -> operator(request).topics().delete(name));
            case "GET zone-traffic" -> operator(request).topics().zoneTraffic();
            case "GET groups" -> operator(request).groups().list();
            case "GET groups/{name}" -> operator(request).groups().progress(name);
            case "GET messages/{name}" ->
                    operator(request).messages().byKey(name, parameter(request, "key"));
            case "POST messages/{name}" -> send(operator(request), name, body(request));
            case "GET client-users" -> operator(request).clientUsers().list();
            case "POST client-users" ->
                    ClientUsersApi.add(operator(request).clientUsers(), body(request));
            case "POST client-users/{name}" ->
                    ClientUsersApi.change(operator(request).clientUsers(), name, body(request));
            case "DELETE client-users/{name}" ->
                    nothing(() -> operator(request).clientUsers().remove(name));
            case "GET access-control" -> operator(request).clientUsers().accessControl();
            case "POST access-control" ->
                    ClientUsersApi.control(
                            operator(request).clientUsers(), body(request).flag("on"));
            case "GET tokens" -> operator(request).apiTokens().list();
            case "POST tokens" -> createToken(operator(request), body(request));
            case "DELETE tokens/{name}" ->
                    nothing(() -> operator(request).apiTokens().revoke(name));
            case "GET diagnostics" -> diagnostics(operator(request));
            case "GET plugins" -> operator(request).plugins().list();
            case "GET audit" -> operator(request).audit().list("", Long.MAX_VALUE, 0, 100);
            default -> throw new ManagementException(Reason.NOT_FOUND, "the API has no such path");
        };
    }

    /** Its second part is a name. */
    private static String pattern(String[] path) {
        return switch (path.length) {
            case 1 -> path[0];
            case 2 -> path[0] + "/{name}";
            default -> path[0] + "/{name}/" + path[2];
        };
    }

    /** Several names have a comma between them. */
    private static List<String> names(String joined) {
        return List.of(joined.split(","));
    }

    /** Empty: all broker groups. */
    private static Set<String> groups(String joined) {
        return joined.isEmpty() ? Set.of() : Set.copyOf(names(joined));
    }

    private static List<HandOver> handedOver(Consumer<Consumer<HandOver>> work) {
        List<HandOver> done = new ArrayList<>();
        work.accept(done::add);
        return done;
    }

    private static List<Node> undrain(Operator operator, String node) {
        operator.nodes().undrain(node);
        return operator.nodes().list().stream().filter(each -> each.id().equals(node)).toList();
    }

    private static List<BackupRun> backUp(Operator operator, JsonBody body) {
        return operator.backups().create(body.text("group", Backups.ALL), body.text("to"));
    }

    private static @Nullable Object backups(Operator operator, String what, JsonBody body) {
        String folder = body.text("folder");
        return switch (what) {
            case "check" -> operator.backups().check(folder);
            case "restore" -> nothing(() -> operator.backups().restore(folder, body.text("group")));
            default -> throw new ManagementException(Reason.NOT_FOUND, "the API has no such path");
        };
    }

    private static Republished republish(Operator operator, String id, JsonBody body) {
        body.allowOnly("from", "preview");
        return operator.quarantines()
                .republish(id, body.longValue("from", 0), body.flag("preview", false));
    }

    private static Map<Setting, String> change(ClusterSettings settings, JsonBody body) {
        Map<Setting, String> wanted = new EnumMap<>(Setting.class);
        body.texts().forEach((name, value) -> wanted.put(choice(Setting.values(), name), value));
        settings.change(settings.read(), wanted);
        return settings.read();
    }

    /** By its name, in small letters or capitals. */
    private static <T extends Enum<T>> T choice(T[] all, String name) {
        return Stream.of(all)
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(
                        () ->
                                new ManagementException(
                                        Reason.INVALID, name + " is none of " + List.of(all)));
    }

    private static long number(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new ManagementException(Reason.INVALID, text + " is not a number");
        }
    }

    private static @Nullable Object nothing(Runnable work) {
        work.run();
        return null;
    }

    private Object setUp(HttpServletRequest request) throws IOException {
        JsonBody body = body(request);
        return session(
                management.setUp(
                        body.text("code"),
                        body.text("name"),
                        body.text("password"),
                        request.getRemoteAddr()));
    }

    private Object session(Operator operator) {
        return Map.of("token", tokens.begin(operator), "role", operator.role().name());
    }

    private Object signIn(HttpServletRequest request) throws IOException {
        JsonBody body = body(request);
        String from = request.getRemoteAddr();
        return session(
                body.has("localKey")
                        ? management.signInLocally(body.text("localKey"), from)
                        : management.signIn(body.text("name"), body.text("password"), from));
    }

    /** Authenticates a request by the token of a session or by an API token. */
    public Operator operator(HttpServletRequest request) {
        String token = token(request);
        return token.startsWith(ApiToken.PREFIX)
                ? management.authenticate(token, request.getRemoteAddr())
                : tokens.operator(token);
    }

    private static Map<String, String> createToken(Operator operator, JsonBody body) {
        body.allowOnly("name", "role");
        Role role = choice(Role.values(), body.text("role", "viewer"));
        return Map.of("token", operator.apiTokens().create(body.text("name"), role));
    }

    private static Map<String, String> diagnostics(Operator operator) {
        return Map.of("threads", operator.diagnosis().threads(), "metrics", operator.metrics());
    }

    private static String token(HttpServletRequest request) {
        String header = request.getHeader("Authorization");
        return header == null || !header.startsWith(BEARER)
                ? ""
                : header.substring(BEARER.length()).strip();
    }

    private static Topic create(Operator operator, JsonBody body) {
        int queues = body.intValue("queues", 8);
        Topic topic = new Topic(body.text("name"), queues, queues, true, true, false, false);
        operator.topics().create(topic);
        return topic;
    }

    private static Map<String, String> send(Operator operator, String topic, JsonBody body) {
        String key = body.text("key");
        MessageDraft message =
                new MessageDraft(
                        topic,
                        body.text("tag"),
                        key.isEmpty() ? List.of() : List.of(key),
                        Map.of(),
                        body.text("body"));
        return Map.of("id", operator.messages().send(message));
    }

    private static String parameter(HttpServletRequest request, String name) {
        String value = request.getParameter(name);
        if (value == null) {
            throw new ManagementException(Reason.INVALID, "the parameter " + name + " is missing");
        }
        return value;
    }

    private static JsonBody body(HttpServletRequest request) throws IOException {
        return JsonBody.read(request.getInputStream());
    }

    private static JsonNode description() throws IOException {
        try (InputStream in = ApiServlet.class.getResourceAsStream("openapi.json")) {
            if (in == null) {
                throw new IOException("openapi.json is missing");
            }
            return JSON.readTree(in.readAllBytes());
        }
    }
}
