package io.waystation.bridge.activemq;

import io.waystation.spi.text.Text;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A user of ActiveMQ.
 *
 * @param password empty if it is encrypted or unknown
 * @param groups includes {@link #ANY_GROUP} if that matches the user in every version of ActiveMQ
 */
record Login(Place place, String name, String password, Set<String> groups) {
    static final String ANY_GROUP = "*";

    private static final String MODULE = "org.apache.activemq.jaas.PropertiesLoginModule";
    private static final String LOGIN_CONFIG = "login.config";
    private static final String USERS = "org.apache.activemq.jaas.properties.user";
    private static final String GROUPS = "org.apache.activemq.jaas.properties.group";
    private static final Set<String> OPTIONS =
            Set.of(USERS, GROUPS, "debug", "reload", "decrypt", "algorithm", "baseDir");

    /**
     * Reads the users of a {@code simpleAuthenticationPlugin}. Of two with one name, the last
     * counts.
     */
    static List<Login> ofSimple(Element plugin) throws UnknownRestriction {
        Map<String, Login> logins = new LinkedHashMap<>();
        for (Element user : plugin.read("users", "authenticationUser")) {
            String password = user.text("password").orElse("");
            user.unusableAttributes().remove("password");
            Set<String> groups = new TreeSet<>(groups(user, "groups"));
            if (!groups.isEmpty()) {
                groups.add(ANY_GROUP);
            }
            String name = user.take("username");
            logins.put(name, new Login(user.place(), name, password, groups));
        }
        Stream.of("anonymousAccessAllowed", "anonymousUser", "anonymousGroup")
                .forEach(plugin::take);
        UnknownRestriction.requireUnderstood(plugin);
        return List.copyOf(logins.values());
    }

    /** Reads an attribute with names of groups between commas. */
    static Set<String> groups(Element element, String key) {
        return Stream.of(element.text(key).orElse("").split(","))
                .map(String::trim)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Reads the users of a {@code jaasAuthenticationPlugin}. */
    static List<Login> ofJaas(Element plugin, GivenFiles files, Report report)
            throws UnknownRestriction {
        String realm = plugin.text("configuration").orElse("activemq-domain");
        String _ = plugin.take("discoverLoginConfig");
        UnknownRestriction.requireUnderstood(plugin);
        Map<String, String> options =
                options(files.text(given(LOGIN_CONFIG, plugin, files)), realm);
        if (!options.containsKey(USERS)
                || !options.containsKey(GROUPS)
                || !OPTIONS.containsAll(options.keySet())) {
            throw new UnknownRestriction(
                    plugin,
                    Text.of(
                            "ACTIVEMQ_LOGIN_MODULE",
                            "The entry {0} of login.config must have only a PropertiesLoginModule,"
                                    + " with files for users and groups",
                            realm));
        }
        String users = given(options.get(USERS), plugin, files);
        Map<String, String> passwords = files.properties(users);
        Map<String, Set<String>> groupsByUser =
                groupsByUser(
                        given(options.get(GROUPS), plugin, files),
                        passwords.keySet(),
                        files,
                        report);
        Map<String, Integer> lines = files.linesOfKeys(users);
        List<Login> logins = new ArrayList<>();
        passwords.forEach((name, password) -> {
            Set<String> groups = new TreeSet<>(groupsByUser.getOrDefault(name, Set.of()));
            groups.add(ANY_GROUP);
            Place place = new Place(users, lines.getOrDefault(name, 0), "user " + name);
            logins.add(
                    new Login(place, name, Element.isEncrypted(password) ? "" : password, groups));
        });
        return logins;
    }

    private static Map<String, Set<String>> groupsByUser(
            String file, Set<String> users, GivenFiles files, Report report) {
        Map<String, Set<String>> groups = new HashMap<>();
        Map<String, Integer> lines = files.linesOfKeys(file);
        files.properties(file)
                .forEach((group, list) -> {
                    // ActiveMQ does not trim these names, so a user after ", " is no member.
                    List<String> members =
                            Stream.of(list.split(",")).filter(name -> !name.isEmpty()).toList();
                    members.forEach(
                            name -> groups.computeIfAbsent(name, _ -> new TreeSet<>()).add(group));
                    Optional<String> stranger =
                            members.stream().filter(name -> !users.contains(name)).findFirst();
                    report.takenOver(
                            new Place(file, lines.getOrDefault(group, 0), "group " + group),
                            stranger.map(name ->
                                            Text.of(
                                                    "ACTIVEMQ_NO_MEMBER",
                                                    "'{0}' is no user and gets no rights, as in"
                                                            + " ActiveMQ",
                                                    name))
                                    .orElse(Text.EMPTY));
                });
        return groups;
    }

    private static String given(String location, Element plugin, GivenFiles files)
            throws UnknownRestriction {
        String name = GivenFiles.nameOf(location);
        if (!files.has(name)) {
            throw new UnknownRestriction(plugin, SpringFiles.missing(name));
        }
        return name;
    }

    /** Returns the options of a realm's module; empty unless it is the only one, and is known. */
    private static Map<String, String> options(String loginConfig, String realm) {
        List<String> tokens = tokens(loginConfig);
        int start = Collections.indexOfSubList(tokens, List.of(realm, "{", MODULE));
        Map<String, String> options = new HashMap<>();
        int next = start + 4;
        for (; next + 2 < tokens.size() && tokens.get(next + 1).equals("="); next += 3) {
            options.put(tokens.get(next), tokens.get(next + 2));
        }
        boolean isOnly =
                start >= 0
                        && tokens.stream().skip(next).limit(2).toList().equals(List.of(";", "}"));
        return isOnly ? options : Map.of();
    }

    private static List<String> tokens(String loginConfig) {
        StreamTokenizer in = new StreamTokenizer(new StringReader(loginConfig));
        "$_-*".chars().forEach(letter -> in.wordChars(letter, letter));
        in.slashSlashComments(true);
        in.slashStarComments(true);
        List<String> tokens = new ArrayList<>();
        try {
            while (in.nextToken() != StreamTokenizer.TT_EOF) {
                tokens.add(in.sval == null ? String.valueOf((char) in.ttype) : in.sval);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tokens;
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "Login[" + name + "]";
    }
}
