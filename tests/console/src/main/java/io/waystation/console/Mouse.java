package io.waystation.console;

import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;

import java.util.Optional;

/**
 * Clicks and drags for a {@link Browser}, and records each click among the {@link Gestures}. A
 * method that returns false has to be repeated, because the page is not ready.
 */
record Mouse(ChromeDriver driver) {

    void click(WebElement element) {
        Gestures.record();
        element.click();
    }

    /** Clicks the last element that matches a CSS selector. */
    boolean clickLast(String css) {
        WebElement element = driver.findElements(By.cssSelector(css)).getLast();
        if (!element.isDisplayed() || !element.isEnabled()) {
            return false;
        }
        // The driver does not always scroll to an element behind a dialog's footer.
        driver.executeScript("arguments[0].scrollIntoView({block: 'nearest'})", element);
        click(element);
        return true;
    }

    /** Opens a drop-down list and selects an item. */
    boolean choose(String selectCss, String item) {
        WebElement select = driver.findElements(By.cssSelector(selectCss)).getLast();
        if (select.getDomAttribute("opened") == null) {
            select.click();
        }
        Optional<WebElement> shown =
                driver.findElements(By.cssSelector("vaadin-select-item")).stream()
                        .filter(each -> each.isDisplayed() && each.getText().equals(item))
                        .findFirst();
        shown.ifPresent(this::click);
        return shown.isPresent();
    }

    /** Drags from the middle of an element to the right. */
    void dragAcross(WebElement element) {
        int step = element.getSize().getWidth() / 8;
        new Actions(driver)
                .moveToElement(element)
                .clickAndHold()
                .moveByOffset(step, 0)
                .moveByOffset(step, 0)
                .release()
                .perform();
    }
}
