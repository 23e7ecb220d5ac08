package io.waystation.system.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Locations;

import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Checks that every relative link in the manual leads to an existing file and heading. */
final class DocumentationLinksTest {
    private static final Path ROOT = Locations.root();
    private static final Map<Path, List<String>> ANCHORS = new HashMap<>();

    @Test
    void linksResolve() throws IOException {
        List<Path> pages = new ArrayList<>(markdownIn(ROOT, 1));
        pages.addAll(markdownIn(ROOT.resolve("docs"), 3));
        pages.addAll(markdownIn(ROOT.resolve("tests"), 1));
        assertLinksResolve(pages);
    }

    @Test
    void theInstalledManualLinksOnlyToInstalledFiles(@TempDir Path tree) throws Exception {
        Path docs = tree.resolve("docs");
        Path script = ROOT.resolve("installer/src/package/manual.sh");
        assertEquals(
                0,
                new ProcessBuilder(script.toString(), ROOT.toString(), docs.toString())
                        .start()
                        .waitFor());

        assertLinksResolve(markdownIn(docs, 3));
        assertTrue(
                Files.readString(docs.resolve("README.md"))
                        .contains("(design/README.md), building and testing (`tests/README.md`"));
    }

    private static void assertLinksResolve(List<Path> pages) throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            for (URI link : new Outline(page).links) {
                if (!link.isAbsolute() && !resolves(page, link)) {
                    broken.add(ROOT.relativize(page) + ": " + link);
                }
            }
        }
        assertEquals("", String.join("\n", broken));
    }

    @Test
    void detectsMissingFilesAndHeadings() throws IOException {
        Path readme = ROOT.resolve("README.md");
        assertFalse(new Outline(readme).links.isEmpty());
        assertFalse(resolves(readme, URI.create("docs/missing.md")));
        assertFalse(resolves(readme, URI.create("docs/start/install.md#missing")));
    }

    private static boolean resolves(Path page, URI link) throws IOException {
        Path target = link.getPath().isEmpty() ? page : page.resolveSibling(link.getPath());
        return Files.exists(target)
                && (link.getFragment() == null
                        || anchorsOf(target.normalize()).contains(link.getFragment()));
    }

    private static List<String> anchorsOf(Path page) throws IOException {
        if (!ANCHORS.containsKey(page)) {
            ANCHORS.put(page, new Outline(page).anchors);
        }
        return ANCHORS.get(page);
    }

    private static List<Path> markdownIn(Path directory, int depth) throws IOException {
        try (Stream<Path> files = Files.walk(directory, depth)) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }

    /** A page's links, and the anchors that GitHub derives from its headings. */
    private static final class Outline extends AbstractVisitor {
        final List<URI> links = new ArrayList<>();
        final List<String> anchors = new ArrayList<>();

        Outline(Path page) throws IOException {
            Parser.builder().build().parse(Files.readString(page)).accept(this);
        }

        @Override
        public void visit(Link link) {
            links.add(URI.create(link.getDestination()));
        }

        @Override
        public void visit(Image image) {
            links.add(URI.create(image.getDestination()));
        }

        @Override
        public void visit(Heading heading) {
            String text = TextContentRenderer.builder().build().render(heading).strip();
            anchors.add(
                    text.toLowerCase(Locale.ROOT).replaceAll("(?U)[^\\w -]", "").replace(' ', '-'));
        }
    }
}
