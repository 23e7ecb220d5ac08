package io.waystation.webapp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.webapp.ui.Menu;

import org.jsoup.nodes.Document;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

final class ViewsTest {
    private static final Pattern HELP = Pattern.compile("\"(\\S+\\.md[^\"]*)\"");

    @Test
    void theMenuHasAtMostTwelveEntries() {
        assertTrue(Views.MENU.entries().size() <= 12);
    }

    @Test
    void everyRoutedViewIsRegistered() throws IOException {
        List<String> routed = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file).contains("\n@Route(")) {
                    routed.add(file.getFileName().toString());
                }
            }
        }
        assertEquals(
                routed.stream().sorted().toList(),
                Stream.of(Views.routes())
                        .map(view -> view.getSimpleName() + ".java")
                        .sorted()
                        .toList());
    }

    @Test
    void everyHelpLinkLeadsToAHeadingOfTheManual() throws IOException {
        List<String> links = helpOfPluginTabs();
        assertEquals(3, links.size(), "the tabs of the two migration plugins");
        Views.MENU.pages().map(Menu.Page::help).forEach(links::add);
        for (String link : links) {
            String[] help = link.split("#", 2);
            String path = "/docs/" + help[0];
            Document html = ManualPage.render(path, Files.readString(Path.of("..", path)));
            assertTrue(help.length == 1 || html.getElementById(help[1]) != null, link);
        }
    }

    /** Reads the sources, because the plugins are built after the console. */
    private static List<String> helpOfPluginTabs() throws IOException {
        List<String> links = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of("../plugins"))) {
            for (Path module : modules.toList()) {
                try (Stream<Path> files = Files.walk(module.resolve("src"))) {
                    for (Path tab :
                            files.filter(file -> file.toString().endsWith("Tab.java")).toList()) {
                        HELP.matcher(Files.readString(tab))
                                .results()
                                .forEach(link -> links.add(link.group(1)));
                    }
                }
            }
        }
        return links;
    }

    @Test
    void theManualLinksOnlyToShippedFiles() {
        Document html =
                ManualPage.render(
                        "/docs/zh/a.md", "[a](../tls.md#modes) [b](../../tests/README.md) [c](#c)");
        assertEquals(List.of("../tls.md#modes", "#c"), html.select("main a").eachAttr("href"));
        assertEquals("a b c", html.select("main").text());
    }
}
