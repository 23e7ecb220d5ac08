package io.waystation.console;

import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.JavascriptExecutor;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.support.ui.WebDriverWait;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Objects;
import java.util.TimeZone;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A headless Chromium with a profile of its own. Every look waits until what it looks for is there.
 */
final class Browser implements AutoCloseable {

    /** The browser's time zone. It differs from that of the nodes, which use the machine's. */
    static final ZoneId ZONE =
            ZoneId.of(
                    TimeZone.getDefault().getRawOffset() == Duration.ofHours(8).toMillis()
                            ? "Asia/Dubai"
                            : "Asia/Shanghai");

    /** Guards against hanging alone. */
    private static final Duration PATIENCE =
            Duration.ofSeconds(Long.getLong("browser.timeoutS", 180));

    /** Whether no answer of the server is under way: what it changes is not yet to be pressed. */
    private static final String IS_AT_REST =
            "return Object.values(window.Vaadin?.Flow?.clients ?? {})"
                    + ".every(client => !client.isActive?.())";

    /** Keeps what the page tells for some seconds only. */
    private static final String KEEP_TOLD =
            """
            window.told = [];
            new MutationObserver(() =>
                document.querySelectorAll('vaadin-notification-card, .form-problem, [slot=error-message]').forEach(card => {
                  const text = card.textContent.trim();
                  if (text && !window.told.includes(text)) window.told.push(text);
                })).observe(document, {childList: true, subtree: true, characterData: true});
            """;

    private static final int LOOKS_MAX = 2;
    private static final Path PICTURES = Path.of(System.getProperty("pictures", "target/pictures"));

    private final ChromeDriver driver;
    private final String first;
    private String root;

    private Browser(ChromeDriver driver, String root) {
        this.driver = driver;
        this.root = root;
        first = driver.getWindowHandle();
    }

    /** Skips the test, with the reason, where there is no browser. */
    static void assumeInstalled() {
        Chromium.assumeInstalled();
    }

    /**
     * @param root of the console, without a slash at its end
     * @param language that the browser asks for
     * @param more arguments of the browser
     */
    static Browser open(String root, String language, String... more) {

        ChromeDriver driver = Chromium.start(language, more);
        driver.manage().timeouts().scriptTimeout(PATIENCE);
        Chromium.configureTab(driver, ZONE, KEEP_TOLD);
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

    /** Returns the cell texts of a grid's first row, separated by spaces. */
    String firstRow(String gridCss) {
        return await(
                "a row in " + gridCss,
                () ->
                        (String)
                                script(
                                        """
                                        const rows = [...document.querySelector(arguments[0]).$.items.children];
                                        const row = rows.find(row => row.index === 0 && !row.hidden);
                                        return [...row.children].map(cell => cell._content.textContent).join(' ').trim() || null;
                                        """,
                                        gridCss));
    }

    /** Clicks a column header, which cycles through ascending, descending and unsorted. */
    void sort(String gridCss, String header) {
        await(
                        "the header " + header,
                        () ->
                                driver
                                        .findElements(
                                                By.cssSelector(gridCss + " vaadin-grid-sorter"))
                                        .stream()
                                        .filter(sorter -> sorter.getText().equals(header))
                                        .findFirst()
                                        .orElse(null))
                .click();
    }

    /** Enters an instant, to the second, as the browser's local date and time. */
    void typeTime(String fieldCss, Instant instant) {
        type(fieldCss + " vaadin-date-picker", instant.atZone(ZONE).toLocalDate().toString());
        type(fieldCss + " vaadin-time-picker", "%tT".formatted(instant.atZone(ZONE)));
    }

    /** Looks at the console of another node from here on. */
    void moveTo(String otherRoot) {
        root = otherRoot;
    }

    /** Opens another tab of the same session and looks at that one from here on. */
    void openTab() {
        driver.switchTo().newWindow(WindowType.TAB);
        Chromium.configureTab(driver, ZONE, KEEP_TOLD);
    }

    /** Looks at the tab that was there at first. */
    void firstTab() {
        driver.switchTo().window(first);
    }

    /** The element, once it is there and can be seen. */
    WebElement see(String css) {
        return await(
                css,
                () -> {
                    WebElement element = driver.findElement(By.cssSelector(css));
                    return element.isDisplayed() ? element : null;
                });
    }

    /** Waits until the element has that text in it; one of them, when there are several. */
    void seeText(String css, String text) {
        await(text + " in " + css, () -> sees(css, text) ? true : null);
    }

    /** Whether one of these elements has that text in it now. */
    boolean sees(String css, String text) {
        return driver.findElements(By.cssSelector(css)).stream()
                .anyMatch(element -> element.getText().contains(text));
    }

    /** Whether the page shows what was asked for, and not a problem instead. */
    boolean isAnswered(String css, String text) {
        until(text + " in " + css + ", or a problem", () -> sees(css, text) || !told().isEmpty());
        return sees(css, text);
    }

    /** Waits until the page has told this, also when that is gone already. */
    void seeTold(String text) {
        await("told " + text, () -> told().contains(text) ? true : null);
    }

    /** All that the page has told since it was opened. */
    String told() {
        return String.valueOf(script("return window.told.join('\\n')"));
    }

    /** The text of the element, once it has one. */
    String text(String css) {
        return await(
                "text in " + css,
                () -> {
                    String text = driver.findElement(By.cssSelector(css)).getText();
                    return text.isEmpty() ? null : text;
                });
    }

    /** Waits until the element is there and has that text in it no more. */
    void seeTextGone(String css, String text) {
        await(
                "no " + text + " in " + css,
                () ->
                        driver.findElement(By.cssSelector(css)).getText().contains(text)
                                ? null
                                : true);
    }

    /**
     * Presses again and again until the text is there: for what the container does in its own time.
     */
    void seeAfter(String button, String css, String text) {
        await(
                text + " in " + css,
                () -> {
                    driver.findElement(By.cssSelector(button)).click();
                    return driver.findElement(By.cssSelector(css)).getText().contains(text)
                            ? true
                            : null;
                });
    }

    /** The same until it is gone. */
    void seeTextGoneAfter(String button, String css, String text) {
        await(
                "no " + text + " in " + css,
                () -> {
                    driver.findElement(By.cssSelector(button)).click();
                    return driver.findElement(By.cssSelector(css)).getText().contains(text)
                            ? null
                            : true;
                });
    }

    /** Waits until the field holds nothing. */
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

    /** Clicks the cell of a grid that has exactly that text. */
    void clickCell(String gridCss, String text) {
        await(
                text + " in " + gridCss,
                () ->
                        driver
                                .findElements(By.cssSelector(gridCss + " vaadin-grid-cell-content"))
                                .stream()
                                .filter(cell -> cell.getText().equals(text))
                                .findFirst()
                                .map(
                                        cell -> {
                                            select(cell);
                                            return true;
                                        })
                                .orElse(null));
    }

    /** Selects the cell's row without following a link in the cell. */
    private void select(WebElement cell) {
        if (cell.findElements(By.tagName("a")).isEmpty()) {
            cell.click();
        } else {
            script("arguments[0].click()", cell);
        }
    }

    /** The whole number that an element holds. */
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

    /** Waits until the number is larger, without looking again by itself. */
    void seeNumberAbove(String css, long before) {
        await("more than " + before + " in " + css, () -> number(css) > before ? true : null);
    }

    /** Chooses from a list that opens on a click. */
    void choose(String selectCss, String item) {
        await(
                item,
                () -> {
                    WebElement select = driver.findElements(By.cssSelector(selectCss)).getLast();
                    if (select.getDomAttribute("opened") == null) {
                        select.click();
                    }
                    return driver.findElements(By.cssSelector("vaadin-select-item")).stream()
                            .filter(shown -> shown.isDisplayed())
                            .filter(shown -> shown.getText().equals(item))
                            .findFirst()
                            .map(
                                    shown -> {
                                        shown.click();
                                        return true;
                                    })
                            .orElse(null);
                });
    }

    /** Gives a file to the upload field. */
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
        input.sendKeys(file.toAbsolutePath().toString());
    }

    /** Waits until no such element can be seen. */
    void seeGone(String css) {
        await(
                "no " + css,
                () ->
                        driver.findElements(By.cssSelector(css)).stream()
                                        .noneMatch(WebElement::isDisplayed)
                                ? true
                                : null);
    }

    /** Writes into a field of the component library. */
    void type(String fieldCss, String text) {
        write(fieldCss + " input", text);
    }

    /** The same for one with several lines. */
    void typeArea(String fieldCss, String text) {
        write(fieldCss + " textarea", text);
    }

    /** What a field with several lines holds, once that is something. */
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

    /** Again while the page takes away what was written, as it does when it has just come. */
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

    /** Clicks the newest of such elements: the one of the dialog on top. */
    void click(String css) {
        await(
                "click on " + css,
                () -> {
                    WebElement element = driver.findElements(By.cssSelector(css)).getLast();
                    if (!element.isDisplayed() || !element.isEnabled()) {
                        return null;
                    }
                    element.click();
                    return true;
                });
    }

    /** Waits for something beside the page. */
    void until(String what, BooleanSupplier come) {
        await(what, () -> come.getAsBoolean() ? true : null);
    }

    /** Waits until the address is this path. */
    void seePath(String path) {
        await("path " + path, () -> (root + path).equals(driver.getCurrentUrl()) ? true : null);
    }

    @Nullable Object script(String text, Object... arguments) {
        return ((JavascriptExecutor) driver).executeScript(text, arguments);
    }

    /** What a link leads to, as this browser gets it. */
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

    @Nullable String cookie(String name) {
        var cookie = driver.manage().getCookieNamed(name);
        return cookie == null ? null : cookie.getValue();
    }

    /** Whether the cookie is sent by HTTPS alone. */
    boolean isSecureCookie(String name) {
        var cookie = driver.manage().getCookieNamed(name);
        return cookie != null && cookie.isSecure();
    }

    /** Keeps what is seen now as {@code target/pictures/name.png}. */
    void picture(String name) {
        try {
            Files.createDirectories(PICTURES);
            Files.write(PICTURES.resolve(name + ".png"), atRest());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Like {@link #picture}, with the window extended to the whole height of the page. */
    void tallPicture(String name) {
        WebElement view = see(".view");
        Chromium.setHeight(
                driver,
                view.getLocation().y
                        + Integer.parseInt(String.valueOf(view.getDomProperty("scrollHeight"))));
        picture(name);
        Chromium.setHeight(driver, Chromium.HEIGHT);
    }

    /** What is seen when two looks are the same, since dialogs fade in; at last, as it is. */
    private byte[] atRest() {
        byte[] seen = driver.getScreenshotAs(OutputType.BYTES);
        for (int i = 0; i < LOOKS_MAX; i++) {
            byte[] before = seen;
            seen = driver.getScreenshotAs(OutputType.BYTES);
            if (Arrays.equals(before, seen)) {
                break;
            }
        }
        return seen;
    }

    private <T> T await(String what, Supplier<@Nullable T> look) {
        try {
            T seen =
                    new WebDriverWait(driver, PATIENCE)
                            .pollingEvery(Duration.ofMillis(100))
                            .ignoring(java.util.NoSuchElementException.class)
                            // A page that changes meanwhile has many: also "unknown error".
                            .ignoring(WebDriverException.class)
                            .withMessage(what)
                            .until(
                                    ignored ->
                                            Boolean.TRUE.equals(script(IS_AT_REST))
                                                    ? look.get()
                                                    : null);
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
