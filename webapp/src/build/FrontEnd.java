import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Unpacks Vaadin's prebuilt front end without its commercial components
 * (docs/design/build.md#licenses). The arguments are the jar and the output directory. Fails if the
 * jar has an unexpected layout.
 */
final class FrontEnd {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String MAIN_SCRIPT = "VAADIN/build/generated-flow-imports-";
    private static final Pattern NPM_PACKAGE = Pattern.compile(".*node_modules/((@[^/]+/)?[^/]+)");

    /** Commercial modules that belong to no npm package, so that stats.json does not list them. */
    private static final Pattern UNLISTED = Pattern.compile("spreadsheet|gridProConnector");

    private static final Pattern COMMERCIAL_MARK = Pattern.compile("(?i)cvdl|commercial");

    /**
     * The bundler wraps each module in a named function, which first calls those of its imports.
     */
    private static final String WRAPPER = "(?<![\\w$])[\\w$]++=[\\w$]++\\(\\(\\(\\)=>\\{";

    private static final Pattern MODULE_START = Pattern.compile(WRAPPER + "([\\w$]+\\(\\),)*");
    private static final Pattern MODULE_END =
            Pattern.compile("\\}\\)\\)(?=;function |,([\\w$]+,)*" + WRAPPER + ")");

    private final Path source;
    private final Path target;
    private final ObjectNode stats;
    private final Set<String> keptPackages = new HashSet<>();

    private FrontEnd(Path source, Path target) throws IOException {
        this.source = source;
        this.target = target;
        stats = (ObjectNode) JSON.readTree(Files.readString(source.resolve("config/stats.json")));
    }

    public static void main(String[] args) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(args[0]))) {
            new FrontEnd(jar.getPath("vaadin-prod-bundle"), Path.of(args[1])).unpack();
        }
    }

    private void unpack() throws IOException {
        Files.createDirectories(target.resolve("config"));
        Files.createDirectories(target.resolve("webapp/VAADIN/build"));
        try (Stream<Path> files = Files.walk(target.resolve("webapp"))) {
            for (Path stale : files.filter(Files::isRegularFile).toList()) {
                Files.delete(stale);
            }
        }
        copy("webapp/index.html");
        for (Map.Entry<String, List<String>> script : modulesByScript().entrySet()) {
            unpackScript("webapp/" + script.getKey(), script.getValue());
        }
        // The SBOM lists these packages.
        stats.withObjectProperty("npmModules").retain(keptPackages);
        stats.putObject("cvdlModules");
        JSON.writeValue(target.resolve("config/stats.json").toFile(), stats);
    }

    /** Reads the bundler's report, which omits the scripts that older builds left in the jar. */
    private Map<String, List<String>> modulesByScript() throws IOException {
        String page = Files.readString(source.resolve("config/bundle-size.html"));
        JsonNode report =
                JSON.readTree(page.split("const data = (?=\\{)", 2)[1].split(";\n", 2)[0]);
        Map<String, List<String>> modules = new TreeMap<>();
        for (Map.Entry<String, JsonNode> part : report.required("nodeParts").properties()) {
            JsonNode module = report.at("/nodeMetas/" + part.getValue().get("metaUid").asString());
            for (Map.Entry<String, JsonNode> script : module.required("moduleParts").properties()) {
                if (script.getValue().asString().equals(part.getKey())) {
                    modules.computeIfAbsent(script.getKey(), _ -> new ArrayList<>())
                            .add(module.get("id").asString());
                }
            }
        }
        return modules;
    }

    private void unpackScript(String name, List<String> modules) throws IOException {
        Path file = target.resolve(name);
        if (modules.stream().noneMatch(this::isCommercial)) {
            copy(name);
        } else if (name.contains(MAIN_SCRIPT)) {
            Files.writeString(
                    file, emptyCommercial(Files.readString(source.resolve(name)), modules));
            try (OutputStream out =
                    new GZIPOutputStream(Files.newOutputStream(Path.of(file + ".gz")))) {
                Files.copy(file, out);
            }
        } else {
            // Only a page with that component would load it.
            return;
        }
        require(
                !COMMERCIAL_MARK.matcher(Files.readString(file)).find(),
                name + " has commercial code");
        modules.stream()
                .filter(module -> !isCommercial(module))
                .map(FrontEnd::npmPackage)
                .forEach(keptPackages::add);
    }

    /** Reduces each commercial module to its imports, so the others load in the same order. */
    private String emptyCommercial(String script, List<String> modules) {
        List<MatchResult> starts = MODULE_START.matcher(script).results().toList();
        // The last module is the entry point, whose wrapper has no name.
        require(starts.size() == modules.size() - 1, "the main script does not match the report");
        StringBuilder kept = new StringBuilder();
        int position = 0;
        for (int i = 1; i < starts.size(); i++) {
            if (isCommercial(modules.get(i))) {
                // A module's declarations precede its wrapper.
                kept.append(script, position, end(script, starts, i - 1));
                kept.append(";var ").append(starts.get(i).group()).append("0}))");
                position = end(script, starts, i);
            }
        }
        return kept.append(script, position, script.length()).toString();
    }

    private static int end(String script, List<MatchResult> starts, int index) {
        Matcher end =
                MODULE_END
                        .matcher(script)
                        .region(starts.get(index).end(), starts.get(index + 1).end());
        require(end.find(), "module " + index + " of the main script has no end");
        return end.end();
    }

    private boolean isCommercial(String module) {
        return stats.required("cvdlModules").has(npmPackage(module))
                || UNLISTED.matcher(module).find();
    }

    private static String npmPackage(String module) {
        Matcher path = NPM_PACKAGE.matcher(module);
        return path.lookingAt() ? path.group(1) : "";
    }

    private void copy(String name) throws IOException {
        Files.copy(source.resolve(name), target.resolve(name));
        if (Files.exists(source.resolve(name + ".br"))) {
            Files.copy(source.resolve(name + ".br"), target.resolve(name + ".br"));
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException("Cannot unpack Vaadin's front end: " + problem);
        }
    }
}
