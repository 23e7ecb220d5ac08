package io.waystation.console;

import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.Cookie;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.support.ui.WebDriverWait;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Base64;
import java.util.Comparator;
import java.util.Objects;
import java.util.TimeZone;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A headless Chromium with its own profile. Methods that locate an element wait until it appears.
 * Methods that search for a text compare its numbers exactly; see {@link ShownText}.
 */
final class Browser implements AutoCloseable {

    /**
     * The browser's time zone. It deliberately differs from the nodes' time zone, which is the
     * machine's default.
     */
    static final ZoneId ZONE =
            ZoneId.of(
                    TimeZone.getDefault().getRawOffset() == Duration.ofHours(8).toMillis()
                            ? "Asia/Dubai"
                            : "Asia/Shanghai");

    /**
     * The timeout of every wait for a page element or condition. It only detects a hang and is not
     * a latency limit.
     */
    private static final Duration TIMEOUT =
            Duration.ofSeconds(Long.getLong("browser.timeoutS", 180));

    /**
     * A script that returns true if no server request is in flight. A pending response could still
     * replace the element that a test is about to click.
     */
    private static final String IS_IDLE =
            "return Object.values(window.Vaadin?.Flow?.clients ?? {})"
                    + ".every(client => !client.isActive?.())";

    /**
     * A script that records notifications and error messages, which the page shows for only a few
     * seconds.
     */
    private static final String RECORD_NOTIFICATIONS =
            """
            window.notifications = [];
            new MutationObserver(() =>
                document.querySelectorAll('vaadin-notification-card, .form-problem, .page-notice, [slot=error-message]').forEach(card => {
                  const text = card.textContent.trim();
                  if (text && !window.notifications.includes(text)) window.notifications.push(text);
                })).observe(document, {childList: true, subtree: true, characterData: true});
            """;

    private static final String MENU_ENTRY =
            """
            return [...document.querySelectorAll('vaadin-side-nav-item')]
                .find(item => [item.path, ...item.pathAliases].includes(arguments[0]));
            """;

    private final ChromeDriver driver;
    private final String firstWindow;
    private final Grids grids;
    private final Mouse mouse;
    private final Screenshots screenshots;
    private String root;

    private Browser(ChromeDriver driver, String root) {
        this.driver = driver;
        this.root = root;
        firstWindow = driver.getWindowHandle();
        grids = new Grids(driver);
        mouse = new Mouse(driver);
        screenshots = new Screenshots(driver);
    }

    /** Skips the test if Chromium is not installed. */
    static void assumeInstalled() {
        Chromium.assumeInstalled();
    }

    /**
     * Starts a browser for a console.
     *
     * @param root the console's URL, without a trailing slash
     * @param language the browser's preferred language
     * @param more additional Chromium arguments
     */
    static Browser open(String root, String language, String... more) {

        ChromeDriver driver = Chromium.start(language, more);
        driver.manage().timeouts().scriptTimeout(TIMEOUT);
        Chromium.configureTab(driver, ZONE, RECORD_NOTIFICATIONS);
        return new Browser(driver, root);
    }

    void go(String path) {
        driver.get(root + path);
    }

    /** Follows a link to a page without reloading the application. */
    void navigate(String path) {
        script(
                "const a = document.body.appendChild(document.createElement('a')); a.href ="
                        + " arguments[0]; a.click(); a.remove()",
                path);
        seePath(path);
        see("h2");
    }

    /** Opens a page through its menu entry and its tab. The path has no leading slash. */
    void openPage(String path) {
        WebElement entry =
                await("the menu entry of " + path, () -> (WebElement) script(MENU_ENTRY, path));
        String first = Objects.toString(entry.getDomAttribute("path"), "");
        entry.click();
        seePath("/" + first);
        if (!first.equals(path)) {
            click(tab(path));
            see(tab(path) + "[aria-current=page]");
        }
    }

    /** Returns the CSS selector of a page's tab. */
    static String tab(String path) {
        return ".page-tabs > [href='./" + path + "']";
    }

    /** Returns the cell texts of a grid's first row, separated by spaces. */
    String firstRow(String gridCss) {
        return await("a row in " + gridCss, () -> grids.firstRow(gridCss));
    }

    /** Clicks a column header, which cycles through ascending, descending and unsorted. */
    void sort(String gridCss, String header) {
        await("the header " + header, () -> grids.sorter(gridCss, header)).click();
    }

    /** Enters an instant, to the second, as the browser's local date and time. */
    void typeTime(String fieldCss, Instant instant) {
        type(fieldCss + " vaadin-date-picker", instant.atZone(ZONE).toLocalDate().toString());
        type(fieldCss + " vaadin-time-picker", "%tT".formatted(instant.atZone(ZONE)));
    }

    /** Sets the base URL of later page loads to another node's console. */
    void moveTo(String otherRoot) {
        root = otherRoot;
    }

    /** Opens another tab in the same session and switches to it. */
    void openTab() {
        driver.switchTo().newWindow(WindowType.TAB);
        Chromium.configureTab(driver, ZONE, RECORD_NOTIFICATIONS);
    }

    /** Switches to the first tab. */
    void firstTab() {
        driver.switchTo().window(firstWindow);
    }

    /** Waits until an element is visible and returns it. */
    WebElement see(String css) {
        return await(
                css,
                () -> {
                    WebElement element = driver.findElement(By.cssSelector(css));
                    return element.isDisplayed() ? element : null;
                });
    }

    /** Waits until any element that matches the CSS selector contains the text. */
    void seeText(String css, String text) {
        await(text + " in " + css, () -> sees(css, text) ? true : null);
    }

    /**
     * Returns, without waiting, whether any element that matches the CSS selector contains the
     * text.
     */
    boolean sees(String css, String text) {
        return driver.findElements(By.cssSelector(css)).stream()
                .anyMatch(element -> ShownText.contains(element.getText(), text));
    }

    private boolean firstShows(String css, String text) {
        return ShownText.contains(driver.findElement(By.cssSelector(css)).getText(), text);
    }

    /**
     * Waits until the page has shown a notification with the text, even if it has since
     * disappeared.
     */
    void seeNotification(String text) {
        until("the notification " + text, () -> ShownText.contains(notifications(), text));
    }

    /** Returns all notifications and error messages that the page has shown since it was loaded. */
    String notifications() {
        return String.valueOf(script("return window.notifications.join('\\n')"));
    }

    /** Waits until an element has text and returns the text. */
    String text(String css) {
        return await(
                "text in " + css,
                () -> {
                    String text = driver.findElement(By.cssSelector(css)).getText();
                    return text.isEmpty() ? null : text;
                });
    }

    /** Waits until the element exists and no longer contains the text. */
    void seeTextGone(String css, String text) {
        until("no " + text + " in " + css, () -> !firstShows(css, text));
    }

    /**
     * Clicks a refresh button repeatedly until the text appears, for views that do not update
     * automatically.
     */
    void seeAfter(String button, String css, String text) {
        await(
                text + " in " + css,
                () -> {
                    mouse.click(driver.findElement(By.cssSelector(button)));
                    return firstShows(css, text) ? true : null;
                });
    }

    /** Clicks a refresh button repeatedly until the text disappears. */
    void seeTextGoneAfter(String button, String css, String text) {
        await(
                "no " + text + " in " + css,
                () -> {
                    mouse.click(driver.findElement(By.cssSelector(button)));
                    return firstShows(css, text) ? null : true;
                });
    }

    /** Waits until the field is empty. */
    void seeEmpty(String fieldCss) {
        await(
                fieldCss + " is empty",
                () ->
                        ""
                                        .equals(
                                                driver.findElement(
                                                                By.cssSelector(fieldCss + " input"))
                                                        .getDomProperty("value"))
                                ? true
                                : null);
    }

    /** Clicks the grid cell whose text equals {@code text}. */
    void clickCell(String gridCss, String text) {
        until(text + " in " + gridCss, () -> grids.clickCell(gridCss, text));
    }

    /**
     * Clicks the button of a grid row, after opening the row's menu if the button is in it.
     *
     * @param row the row's name, or else the text of one of its cells
     */
    void rowAction(String gridCss, String row, String action) {
        until(
                action + " of " + row + " in " + gridCss,
                () -> grids.clickAction(gridCss, row, action));
    }

    /** Waits until an element shows an integer and returns its value. */
    long number(String css) {
        return await(
                "number in " + css,
                () -> {
                    String text = driver.findElement(By.cssSelector(css)).getText();
                    return text.matches("[0-9][0-9,]*")
                            ? Long.valueOf(text.replace(",", ""))
                            : null;
                });
    }

    /**
     * Waits, without reloading the page, until an element shows a number greater than {@code
     * before}.
     */
    void seeNumberAbove(String css, long before) {
        await("more than " + before + " in " + css, () -> number(css) > before ? true : null);
    }

    /** Selects an item in a drop-down list. */
    void choose(String selectCss, String item) {
        until(item, () -> mouse.choose(selectCss, item));
    }

    /** Uploads a file through an upload field. */
    void upload(String css, Path file) {
        WebElement input =
                await(
                        css,
                        () ->
                                (WebElement)
                                        script(
                                                "return document.querySelector(arguments[0])"
                                                        + ".shadowRoot"
                                                        + ".querySelector('input[type=file]')",
                                                css));
        // The component's button does so too. The driver would otherwise add to the earlier files.
        script("arguments[0].value = ''", input);
        Gestures.record();
        input.sendKeys(file.toAbsolutePath().toString());
    }

    /** Waits until no element that matches the CSS selector is visible. */
    void seeGone(String css) {
        await(
                "no " + css,
                () ->
                        driver.findElements(By.cssSelector(css)).stream()
                                        .noneMatch(WebElement::isDisplayed)
                                ? true
                                : null);
    }

    /** Replaces the text of a single-line Vaadin field. */
    void type(String fieldCss, String text) {
        write(fieldCss + " input", text);
    }

    /** Replaces the text of a multi-line Vaadin field. */
    void typeArea(String fieldCss, String text) {
        write(fieldCss + " textarea", text);
    }

    /** Replaces the text of a multi-line field with the clipboard's. */
    void paste(String fieldCss) {
        WebElement area = see(fieldCss + " textarea");
        area.sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE);
        area.sendKeys(Keys.chord(Keys.CONTROL, "v"), Keys.TAB);
    }

    /** Waits until a multi-line field is not empty and returns its value. */
    String areaText(String fieldCss) {
        return await(
                "text in " + fieldCss,
                () -> {
                    String text =
                            driver.findElement(By.cssSelector(fieldCss + " textarea"))
                                    .getDomProperty("value");
                    return text == null || text.isEmpty() ? null : text;
                });
    }

    /**
     * Types the text into an input, and retries until the input has that value. The retry is needed
     * because a page that is still initializing can clear the input.
     */
    private void write(String inputCss, String text) {
        await(
                text + " written into " + inputCss,
                () -> {
                    WebElement input = driver.findElement(By.cssSelector(inputCss));
                    input.sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE);
                    input.sendKeys(text, Keys.TAB);
                    return text.equals(input.getDomProperty("value")) ? true : null;
                });
    }

    /**
     * Clicks the last element that matches the CSS selector. If several dialogs are open, that
     * element belongs to the topmost one.
     */
    void click(String css) {
        until("click on " + css, () -> mouse.clickLast(css));
    }

    /** Waits until an element has the focus, and presses Enter. */
    void pressEnterOn(String css) {
        await(
                "the focus on " + css,
                () -> script("return document.activeElement.matches(arguments[0]) || null", css));
        Gestures.record();
        new Actions(driver).sendKeys(Keys.ENTER).perform();
    }

    /** Drags the mouse from the middle of an element to the right. */
    void dragAcross(String css) {
        mouse.dragAcross(see(css));
    }

    /** Waits until an arbitrary condition is true. */
    void until(String what, BooleanSupplier condition) {
        await(what, () -> condition.getAsBoolean() ? true : null);
    }

    /** Waits until the browser's URL has this path. */
    void seePath(String path) {
        await("path " + path, () -> (root + path).equals(driver.getCurrentUrl()) ? true : null);
    }

    @Nullable Object script(String text, Object... arguments) {
        return ((JavascriptExecutor) driver).executeScript(text, arguments);
    }

    /** Downloads the target of a link in this browser's session and returns it as text. */
    String download(String linkCss) {
        String href =
                await(
                        linkCss,
                        () -> driver.findElement(By.cssSelector(linkCss)).getDomProperty("href"));
        return (String)
                Objects.requireNonNull(
                        driver.executeAsyncScript(
                                "const done = arguments[1];"
                                        + "fetch(arguments[0]).then(answer => answer.text())"
                                        + ".then(done, problem => done('' + problem));",
                                href));
    }

    /** Returns the console's session cookie. The browser must have visited only one node. */
    Cookie sessionCookie() {
        return driver.manage().getCookies().stream()
                .filter(cookie -> cookie.getName().startsWith("waystation-session-"))
                // An ended session may have left one with a shorter path.
                .max(Comparator.comparingInt(cookie -> cookie.getPath().length()))
                .orElseThrow();
    }

    /** Downloads the target of a link in this browser's session and returns its bytes. */
    byte[] downloadBytes(String linkCss) {
        String dataUrl =
                String.valueOf(
                        driver.executeAsyncScript(
                                """
                                const reader = new FileReader();
                                reader.onload = () => arguments[1](reader.result);
                                fetch(arguments[0]).then(answer => answer.blob())
                                  .then(blob => reader.readAsDataURL(blob));
                                """,
                                see(linkCss).getDomProperty("href")));
        return Base64.getDecoder().decode(dataUrl.substring(dataUrl.lastIndexOf(',') + 1));
    }

    /** Saves a screenshot as {@code target/pictures/name.png}. */
    void picture(String name) {
        screenshots.saveWindow(name);
    }

    /** Saves a screenshot like {@link #picture}, without waiting for animations to end. */
    void quickPicture(String name) {
        screenshots.saveNextFrame(name);
    }

    /** Saves a screenshot of one element as {@code target/pictures/name.png}. */
    void picture(String name, String css) {
        screenshots.saveElement(name, () -> see(css));
    }

    /** Saves a screenshot like {@link #picture}, but of the full height of the page. */
    void tallPicture(String name) {
        screenshots.saveFullHeight(name, see(".view"));
    }

    private <T> T await(String what, Supplier<@Nullable T> poll) {
        try {
            T seen =
                    new WebDriverWait(driver, TIMEOUT)
                            .pollingEvery(Duration.ofMillis(100))
                            .ignoring(java.util.NoSuchElementException.class)
                            // Ignore all WebDriver errors: a page that changes during a poll causes
                            // various exceptions, including "unknown error".
                            .ignoring(WebDriverException.class)
                            .withMessage(what)
                            .until(ignored ->
                                    Boolean.TRUE.equals(script(IS_IDLE)) ? poll.get() : null);
            return Objects.requireNonNull(seen);
        } catch (RuntimeException e) {
            picture("failed");
            throw e;
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}
