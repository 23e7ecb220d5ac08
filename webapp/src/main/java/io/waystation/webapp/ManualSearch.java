package io.waystation.webapp;

import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the sections of the manual that contain every word of a query. Words match as substrings,
 * which also suits Chinese text and parts of settings keys. Thread-safe.
 */
final class ManualSearch {
    static final String PATH = "/search";
    static final int QUERY_LENGTH_MAX = 200;

    private static final int RESULTS_MAX = 50;
    private static final int CONTEXT_LENGTH = 100;
    private static final Pattern WORD = Pattern.compile("(?U)\\S+");

    /** Read at the first search, so a node that nobody searches spends no memory on it. */
    private static final List<Section> SECTIONS =
            Manual.contents().stream().flatMap(path -> sectionsOf(path).stream()).toList();

    /** A heading with its text; {@code lowerCase} holds both for matching. */
    private record Section(String url, String title, String text, String lowerCase) {
        long wordsInTitle(List<String> words) {
            return words.stream().filter(title.toLowerCase(Locale.ROOT)::contains).count();
        }
    }

    private ManualSearch() {}

    /** Returns the page of results: matches in headings first, then in the manual's order. */
    static Document results(String query) {
        List<String> words =
                WORD.matcher(query.toLowerCase(Locale.ROOT))
                        .results()
                        .map(MatchResult::group)
                        .distinct()
                        .toList();
        Document page = ManualPage.render(PATH, "# Search");
        page.expectFirst("input").val(query);
        Element main = page.expectFirst("main");
        if (words.isEmpty()) {
            main.appendElement("p").text("Enter one or more words.");
            return page;
        }
        List<Section> found =
                SECTIONS.stream()
                        .filter(section -> words.stream().allMatch(section.lowerCase()::contains))
                        .sorted(Comparator.comparingLong(section -> -section.wordsInTitle(words)))
                        .toList();
        main.appendElement("p").text(summary(found.size()));
        Element list = main.appendElement("dl");
        for (Section section : found.subList(0, Math.min(found.size(), RESULTS_MAX))) {
            Element link = list.appendElement("dt").appendElement("a");
            link.attr("href", section.url()).text(section.title());
            list.appendElement("dd").text(excerpt(section.text(), words.getFirst()));
        }
        return page;
    }

    private static String summary(int count) {
        return "Sections that contain every word: "
                + count
                + (count > RESULTS_MAX ? ". The first " + RESULTS_MAX + " are shown." : ".");
    }

    private static String excerpt(String text, String word) {
        int match = text.toLowerCase(Locale.ROOT).indexOf(word);
        int start = Math.clamp((long) match - CONTEXT_LENGTH, 0, text.length());
        int end = Math.min(text.length(), start + word.length() + 2 * CONTEXT_LENGTH);
        return (start > 0 ? "…" : "")
                + text.substring(start, end)
                + (end < text.length() ? "…" : "");
    }

    private static List<Section> sectionsOf(String path) {
        Document page = Manual.page(path);
        String pageTitle = page.select("h1").text();
        List<Section> sections = new ArrayList<>();
        for (Element heading : page.select("h1, h2, h3, h4")) {
            String title = heading.nameIs("h1") ? pageTitle : pageTitle + " › " + heading.text();
            List<String> blocks =
                    heading.nextElementSiblings().stream()
                            .takeWhile(block -> !block.normalName().matches("h[1-4]"))
                            .map(Element::text)
                            .toList();
            String text = String.join(" ", blocks);
            String url = path.substring(1) + "#" + heading.id();
            sections.add(
                    new Section(url, title, text, (title + " " + text).toLowerCase(Locale.ROOT)));
        }
        return sections;
    }
}
