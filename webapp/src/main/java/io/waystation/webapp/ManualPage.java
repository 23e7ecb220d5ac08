package io.waystation.webapp;

import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Renders a Markdown page of the manual. Thread-safe. */
final class ManualPage {
    /** The files of the manual, by their paths in the project. */
    static final Pattern FILES =
            Pattern.compile(
                    "/((README[\\w.-]*|CHANGELOG|SECURITY)\\.md|docs(/[\\w-]+){1,3}\\.(md|png|svg))");

    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final Parser PARSER = Parser.builder().extensions(EXTENSIONS).build();
    private static final HtmlRenderer RENDERER =
            HtmlRenderer.builder().extensions(EXTENSIONS).build();

    private static final String FRAME =
            """
            <!doctype html>
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <link rel="stylesheet" href="%1$smanual.css">
            <header>
              <a href="%1$smanual/docs/README.md">Waystation manual</a>
              <a href="%1$smanual/docs/zh/README.md" lang="zh">中文</a>
              <form action="%1$smanual/search" role="search">
                <input type="search" name="q" aria-label="Search the manual" required>
                <button>Search</button>
              </form>
            </header>
            <main>%2$s</main>
            """;

    private ManualPage() {}

    /**
     * Returns the page as HTML. All its URLs are relative, because a proxy may add a prefix.
     *
     * @param path the page's path below the manual's root
     */
    static Document render(String path, String markdown) {
        Path file = Path.of(path);
        Document page =
                Jsoup.parse(
                        FRAME.formatted(
                                "../".repeat(file.getNameCount()),
                                RENDERER.render(PARSER.parse(markdown))));
        page.outputSettings().prettyPrint(false);
        page.title(page.select("h1").text() + " – Waystation");
        for (Element link : page.select("main a[href]")) {
            String target = link.attr("href").split("#", 2)[0];
            // The sources and tests, to which some pages refer, are not shipped.
            if (!target.isEmpty()
                    && !target.contains(":")
                    && !FILES.matcher(file.resolveSibling(target).normalize().toString())
                            .matches()) {
                link.unwrap();
            }
        }
        return page;
    }
}
