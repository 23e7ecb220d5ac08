package io.waystation.console;

import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;

/**
 * Reads and clicks Vaadin grids. Each method makes one attempt; {@link Browser} does the waiting.
 */
record Grids(ChromeDriver driver) {

    private static final String FIRST_ROW =
            """
            const rows = [...document.querySelector(arguments[0]).$.items.children];
            const row = rows.find(row => row.index === 0 && !row.hidden);
            return [...row.children].map(cell => cell._content.textContent).join(' ').trim() || null;
            """;

    private static final String FIND_ROW_ACTION =
            """
            const [grid, name, action] = arguments;
            const rows = [...document.querySelector(grid).$.items.children]
                .filter(row => !row.hidden)
                .map(row => [...row.children].map(cell => cell._content));
            const buttons = cells => cells.flatMap(cell => [...cell.querySelectorAll('.row-action')]);
            const row = rows.find(cells => buttons(cells).some(button => button.dataset.row === name))
                ?? rows.find(cells => cells.some(cell => cell.textContent.trim() === name));
            return buttons(row ?? []).find(button => button.dataset.action === action) ?? null;
            """;

    @Nullable String firstRow(String gridCss) {
        return (String) driver.executeScript(FIRST_ROW, gridCss);
    }

    @Nullable WebElement sorter(String gridCss, String header) {
        return withText(gridCss + " vaadin-grid-sorter", header);
    }

    /**
     * Selects the cell's row without following a link in it. Returns false if there is no such
     * cell.
     */
    boolean clickCell(String gridCss, String text) {
        WebElement cell = withText(gridCss + " vaadin-grid-cell-content", text);
        if (cell == null) {
            return false;
        }
        if (cell.findElements(By.tagName("a")).isEmpty()) {
            cell.click();
        } else {
            driver.executeScript("arguments[0].click()", cell);
        }
        return true;
    }

    /** Clicks a row's button, also in its menu. Returns false if there is no such button. */
    boolean clickAction(String gridCss, String row, String action) {
        WebElement button =
                (WebElement) driver.executeScript(FIND_ROW_ACTION, gridCss, row, action);
        if (button == null) {
            return false;
        }
        if (!button.isDisplayed()) {
            button.findElement(By.xpath("../../button")).click();
        }
        new Mouse(driver).click(button);
        return true;
    }

    private @Nullable WebElement withText(String css, String text) {
        return driver.findElements(By.cssSelector(css)).stream()
                .filter(element -> element.getText().equals(text))
                .findFirst()
                .orElse(null);
    }
}
