package io.waystation.console;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Visits every page, takes its screenshot, and reports missing texts and clipped content. */
record PageTour(Browser browser) {
    private static final Pattern MISSING_TEXT = Pattern.compile("![a-z]\\w+\\.\\S+");

    private static final String MENU =
            "return [...document.querySelectorAll('vaadin-side-nav-item')].map(item =>"
                    + " item.path)";

    private static final String OTHER_TABS =
            """
            return [...document.querySelectorAll('.page-tabs > [aria-current=false]')]
                .map(tab => tab.getAttribute('href').slice(2));
            """;

    private static final String LAYOUT_FAULTS =
            """
            const overflows = element => element.scrollWidth > element.clientWidth + 1;
            const all = css => [...document.querySelectorAll(css)];
            return [
              ...all('vaadin-grid').filter(grid => overflows(grid.$.table))
                  .map(grid => `columns of #${grid.id} are off-screen`),
              ...all('vaadin-grid-cell-content:has(.row-action, .status)').filter(overflows)
                  .map(cell => `'${cell.innerText}' is clipped`),
              ...all('vaadin-side-nav-item').filter(item => item.getBoundingClientRect().bottom > innerHeight)
                .map(item => `the menu entry '${item.innerText}' is off-screen`),
              ...all('.view, .picture, .page-tabs').filter(overflows).map(box => `.${box.classList[0]} scrolls sideways`),
            ].join('\\n');
            """;

    /**
     * Visits every tab of the menu, and returns their faults.
     *
     * @param name the prefix of the screenshots
     * @param morePaths the pages that are not in the menu
     */
    List<String> run(String name, List<String> morePaths) {
        browser.see("vaadin-side-nav-item");
        List<String> faults = new ArrayList<>();
        for (String entry : paths(MENU)) {
            visit(name, entry, faults);
            paths(OTHER_TABS).forEach(tab -> visit(name, tab, faults));
        }
        morePaths.forEach(path -> visit(name, path, faults));
        return faults;
    }

    /** Returns the paths of all tabs that the menu offers to the user. */
    List<String> menu() {
        browser.see("vaadin-side-nav-item");
        List<String> tabs = new ArrayList<>();
        for (String entry : paths(MENU)) {
            browser.navigate("/" + entry);
            tabs.add(entry);
            tabs.addAll(paths(OTHER_TABS));
        }
        return tabs;
    }

    private List<String> paths(String script) {
        return ((List<?>) browser.script(script)).stream().map(String::valueOf).toList();
    }

    private void visit(String name, String path, List<String> faults) {
        browser.navigate("/" + path);
        browser.quickPicture(name + "-" + path.replaceAll("\\W+", "-"));
        String page = name + " /" + path + ": ";
        MISSING_TEXT
                .matcher(String.valueOf(browser.script("return document.body.innerText")))
                .results()
                .forEach(key -> faults.add(page + "no text for " + key.group()));
        layoutFaults().forEach(fault -> faults.add(page + fault));
    }

    /** Returns what is clipped or scrolls sideways on the current page. */
    List<String> layoutFaults() {
        return String.valueOf(browser.script(LAYOUT_FAULTS)).lines().distinct().toList();
    }
}
