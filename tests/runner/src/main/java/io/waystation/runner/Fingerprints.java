package io.waystation.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Identifies the sources that the tests of each module depend on: the module's own files, the files
 * of the modules before it without their tests, and the files of no module. A document counts only
 * for the suites that the {@link PathTable} gives it. The result is the same on every machine.
 * Immutable.
 */
final class Fingerprints {
    private static final int BYTES = 6;

    /** What no test of the long tier runs, and the results themselves. */
    private static final List<String> IGNORED =
            List.of("docs/", ".ci/", ".github/", ".gitignore", "tests/qualify", Summary.FILE);

    private final Map<String, String> byModule = new HashMap<>();
    private final List<Document> documents = new ArrayList<>();

    /** A file, its module or an empty string, and the digest of its name and content. */
    private record Source(String name, String module, String digest) {
        boolean isTest() {
            return name.startsWith(module + "/src/test/");
        }
    }

    /** A file that counts only for the units that its row selects. */
    private record Document(PathTable.Rule rule, String digest) {}

    /** Reads the given files, which are relative to the root. */
    Fingerprints(Reactor reactor, PathTable table, Collection<String> files) throws IOException {
        List<Source> sources = new ArrayList<>();
        for (String name : new TreeSet<>(files)) {
            Path file = reactor.root().resolve(name);
            if (!Files.isRegularFile(file)) {
                continue;
            }
            if (isInput(name)) {
                sources.add(new Source(name, moduleOf(name, reactor), digestOf(name, file)));
                continue;
            }
            Optional<PathTable.Rule> rule = table.ruleOf(name);
            if (rule.isPresent() && !rule.get().names().isEmpty()) {
                documents.add(new Document(rule.get(), digestOf(name, file)));
            }
        }
        for (String module : reactor.modulesWithTests()) {
            byModule.put(module, fingerprint(module, sources, reactor));
        }
    }

    String of(Unit unit) {
        String ofModule = Objects.requireNonNull(byModule.get(unit.module()), unit.module());
        List<Document> read = documents.stream().filter(each -> each.rule.selects(unit)).toList();
        if (read.isEmpty()) {
            return ofModule;
        }
        MessageDigest digest = sha256();
        digest.update(ofModule.getBytes(UTF_8));
        read.forEach(document -> digest.update(document.digest.getBytes(UTF_8)));
        return HexFormat.of().formatHex(digest.digest(), 0, BYTES);
    }

    private static String digestOf(String name, Path file) throws IOException {
        MessageDigest digest = sha256();
        digest.update(name.getBytes(UTF_8));
        return HexFormat.of().formatHex(digest.digest(Files.readAllBytes(file)));
    }

    private static boolean isInput(String name) {
        return !PathTable.isMarkdown(name) && IGNORED.stream().noneMatch(name::startsWith);
    }

    private static String moduleOf(String file, Reactor reactor) {
        return reactor.modules().stream()
                .filter(module -> file.startsWith(module + "/"))
                .max(Comparator.comparingInt(String::length))
                .orElse("");
    }

    private static String fingerprint(String module, List<Source> sources, Reactor reactor) {
        Set<String> upstream = reactor.upstreamOf(module);
        // A module can run the tests of another, on different libraries.
        String tests = reactor.root().relativize(reactor.testSources(module)) + "/";
        MessageDigest digest = sha256();
        for (Source source : sources) {
            if (source.module.isEmpty()
                    || source.module.equals(module)
                    || source.name.startsWith(tests)
                    || (upstream.contains(source.module) && !source.isTest())) {
                digest.update(source.digest.getBytes(UTF_8));
            }
        }
        return HexFormat.of().formatHex(digest.digest(), 0, BYTES);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
