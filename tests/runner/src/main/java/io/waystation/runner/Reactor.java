package io.waystation.runner;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The modules of the source tree, each named by its relative directory. Not thread-safe. */
final class Reactor {
    private final Path root;
    private final Pom parent;
    private final Map<String, Pom> poms = new LinkedHashMap<>();
    private final Map<String, List<String>> dependencies = new HashMap<>();
    private final Map<String, Path> testSources = new HashMap<>();

    Reactor(Path root) {
        this.root = root.toAbsolutePath().normalize();
        parent = Pom.in(root);
        Map<String, String> byArtifact = new HashMap<>();
        for (String module : parent.texts("modules/module")) {
            poms.put(module, Pom.in(root.resolve(module)));
            byArtifact.put(pom(module).text("artifactId").orElseThrow(), module);
        }
        for (String module : poms.keySet()) {
            List<String> artifacts = pom(module).texts("dependencies/dependency/artifactId");
            dependencies.put(
                    module,
                    artifacts.stream().map(byArtifact::get).filter(Objects::nonNull).toList());
        }
    }

    Path root() {
        return root;
    }

    Pom parent() {
        return parent;
    }

    Pom pom(String module) {
        return Objects.requireNonNull(poms.get(module), module);
    }

    Set<String> modules() {
        return poms.keySet();
    }

    List<String> modulesWithTests() {
        return modules().stream().filter(module -> Files.isDirectory(testSources(module))).toList();
    }

    Path testSources(String module) {
        return testSources.computeIfAbsent(module, this::readTestSources);
    }

    private Path readTestSources(String module) {
        String relative = pom(module).text("build/testSourceDirectory").orElse("src/test/java");
        return root.resolve(module).resolve(relative).normalize();
    }

    /** Returns the modules that Maven builds before a module. */
    Set<String> upstreamOf(String module) {
        Set<String> found = new TreeSet<>();
        addUpstream(module, found);
        return found;
    }

    private void addUpstream(String module, Set<String> found) {
        for (String dependency : dependencies.getOrDefault(module, List.of())) {
            if (found.add(dependency)) {
                addUpstream(dependency, found);
            }
        }
    }
}
