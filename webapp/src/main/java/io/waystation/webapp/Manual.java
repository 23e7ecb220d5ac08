package io.waystation.webapp;

import org.jsoup.nodes.Document;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The manual in this bundle. Its files have their paths in the project. Thread-safe. */
final class Manual {

    private static final String ROOT = "/META-INF/manual";

    private Manual() {}

    static boolean contains(String path) {
        return ManualPage.FILES.matcher(path).matches()
                && Manual.class.getResource(ROOT + path) != null;
    }

    /** Reads a file that the manual {@linkplain #contains contains}. */
    static byte[] read(String path) {
        try (InputStream in = Manual.class.getResourceAsStream(ROOT + path)) {
            return Objects.requireNonNull(in, path).readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Document page(String path) {
        return ManualPage.render(path, new String(read(path), StandardCharsets.UTF_8));
    }

    /** Returns the pages that the tables of contents list, in their order. */
    static List<String> contents() {
        return Stream.of("/docs/README.md", "/docs/zh/README.md")
                .flatMap(Manual::linksOf)
                .filter(path -> contains(path) && !path.endsWith("/README.md"))
                .distinct()
                .toList();
    }

    private static Stream<String> linksOf(String path) {
        return page(path).select("main a").eachAttr("href").stream()
                .map(link -> Path.of(path).resolveSibling(link.split("#", 2)[0]))
                .map(target -> target.normalize().toString());
    }

    /** Finds a page whose path lacks its part of the manual, and returns its relative URL. */
    static Optional<String> relocate(String path) {
        int name = path.lastIndexOf('/') + 1;
        String page = path.substring(name);
        return Stream.of("", "start/", "concepts/", "tasks/", "reference/")
                .map(part -> part + page)
                .filter(url -> contains(path.substring(0, name) + url))
                .findFirst();
    }

    /**
     * Returns the relative URL of a page's Chinese translation, if it has one. The translation has
     * the same outline, so its section is found by position.
     *
     * @param section the id of a heading; the top of the page is used if there is no such heading
     */
    static Optional<String> translate(String path, String section) {
        String translation = path.replaceFirst("^/docs/", "/docs/zh/");
        if (!path.endsWith(".md") || translation.equals(path) || !contains(translation)) {
            return Optional.empty();
        }
        List<String> headings = headings(translation);
        int index = headings(path).indexOf(section);
        String fragment = index >= 0 && index < headings.size() ? headings.get(index) : "";
        return Optional.of(
                Path.of(path.substring(0, path.lastIndexOf('/'))).relativize(Path.of(translation))
                        + "#"
                        + URLEncoder.encode(fragment, StandardCharsets.UTF_8));
    }

    private static List<String> headings(String path) {
        return page(path).select("main :is(h2, h3)").eachAttr("id");
    }
}
