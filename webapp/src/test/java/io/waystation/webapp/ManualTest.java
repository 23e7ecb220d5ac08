package io.waystation.webapp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.eclipse.jetty.ee11.servlet.ServletContextHandler;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.Server;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

final class ManualTest {
    @Test
    void theContentsListEveryPage() throws IOException {
        List<String> listed = Manual.contents();
        try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
            assertEquals(
                    List.of(),
                    files.map(file -> file.toString().substring("..".length()))
                            .filter(path -> path.endsWith(".md") && !listed.contains(path))
                            .filter(path -> !path.matches(".*/(README.md|design/.*)"))
                            .toList());
        }
    }

    @Test
    void translationsHaveTheSameOutline() {
        for (String path : Manual.contents()) {
            if (path.matches("/docs/(start|concepts)/.*")
                    || Manual.contains(path.replace("/docs/", "/docs/zh/"))) {
                assertEquals(outline(path), outline(path.replace("/docs/", "/docs/zh/")), path);
            }
        }
    }

    @Test
    void onlyTheUpgradePageAndTheChangelogMentionEarlierReleases() {
        Pattern condition =
                Pattern.compile(
                        "(?i)feature level \\d|(earlier|older|first|second|third) release"
                                + "|(?<![\\w.-])(1\\.[01]\\.0|0\\.x)\\b");
        assertEquals(
                List.of("/docs/tasks/upgrading.md", "/CHANGELOG.md", "/SECURITY.md"),
                Manual.contents().stream()
                        .filter(path -> condition.matcher(Manual.page(path).text()).find())
                        .toList());
    }

    @Test
    void findsAPageWithoutItsPartOfTheManual() {
        assertEquals(Optional.of("tasks/settings.md"), Manual.relocate("/docs/settings.md"));
        assertEquals(Optional.of("reference/limits.md"), Manual.relocate("/docs/limits.md"));
        assertEquals(Optional.of("concepts/overview.md"), Manual.relocate("/docs/zh/overview.md"));
        for (String path : List.of("", "/", "/docs/missing.md", "/docs/../docs/tls.md")) {
            assertEquals(Optional.empty(), Manual.relocate(path));
        }
    }

    @Test
    void servesFormerUrlsPicturesAndSearches() throws Exception {
        Server server = new Server();
        LocalConnector http = new LocalConnector(server);
        ServletContextHandler context = new ServletContextHandler();
        context.addServlet(new ManualServlet(), ManualServlet.PATHS);
        server.addConnector(http);
        server.setHandler(context);
        server.start();
        try {
            assertResponse(http, "docs/tls.md", 302, "Location: tasks/tls.md");
            assertResponse(http, "docs/zh/start/install.md", 200, "\"../../../../manual/search");
            assertResponse(
                    http,
                    "docs/tasks/retention.md?zh=alarms",
                    302,
                    "Location: ../zh/tasks/retention.md#%E5%91%8A%E8%AD%A6");
            assertResponse(http, "docs/tasks/undelete.md?zh=", 200, "text/html");
            assertResponse(http, "docs/images/cluster.svg", 200, "image/svg+xml");
            assertResponse(http, "docs/missing.md", 404, "no such page");
            assertResponse(http, "search?q=%E4%BB%B2%E8%A3%81", 200, "zh/concepts/layouts.md#");
            assertResponse(http, "search", 200, "Enter one or more words");
            assertResponse(http, "search?q=" + "x".repeat(201), 400, "at most 200 characters");
        } finally {
            server.stop();
        }
    }

    @Test
    void searchRequiresEveryWordAndPrefersHeadings() {
        assertEquals("docs/tasks/recovery.md#lost-quorum", search(" QUORUM\u3000lost").getFirst());
        assertEquals(List.of(), search("quorum zeppelin"));
        assertEquals(List.of(), search(" "));
        assertTrue(search("隔离区").getFirst().startsWith("docs/zh/"));
        assertTrue(ManualSearch.results("dutyperc").select("dd").text().contains("dutyPercent"));
    }

    @Test
    void searchSaysWhenItOmitsResults() {
        assertEquals(50, search("node").size());
        assertTrue(ManualSearch.results("node").text().contains("The first 50 are shown"));
    }

    @Test
    void aQueryStaysText() {
        String query = "\"><b>%s [(\\";
        Document page = Jsoup.parse(ManualSearch.results(query).outerHtml());
        assertEquals(query, page.expectFirst("input").val());
        assertFalse(page.is(":has(b)"));
    }

    private static void assertResponse(LocalConnector http, String url, int status, String text)
            throws Exception {
        String response = http.getResponse("GET /manual/" + url + " HTTP/1.0\r\n\r\n");
        assertTrue(response.startsWith("HTTP/1.1 " + status) && response.contains(text), response);
    }

    private static List<String> outline(String path) {
        return Manual.page(path).select("h2, h3, img, pre, li, tr").stream()
                .map(Element::tagName)
                .toList();
    }

    private static List<String> search(String query) {
        return ManualSearch.results(query).select("dt a").eachAttr("href");
    }
}
