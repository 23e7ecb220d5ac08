package io.waystation.console;

import io.waystation.system.server.Prerequisites;

import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;

/** Starts headless Chromium and configures its tabs. */
final class Chromium {
    static final int HEIGHT = 768;
    private static final int WIDTH = 1366;

    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
    private static final Path DRIVER = Path.of("/usr/bin/chromedriver");

    /**
     * A script that turns each click on a button into a double-click, so that every test shows that
     * its actions run once.
     */
    private static final String DOUBLE_CLICK =
            """
            addEventListener('click', click => {
              if (click.isTrusted) {
                click.target.closest('vaadin-button, .row-action')
                    ?.dispatchEvent(new MouseEvent('click', {detail: 2}));
              }
            });
            """;

    private Chromium() {}

    static void assumeInstalled() {
        Prerequisites.require(
                Files.isExecutable(CHROMIUM) && Files.isExecutable(DRIVER),
                "no browser: "
                        + CHROMIUM
                        + " and "
                        + DRIVER
                        + " are needed (apt-get install chromium chromium-driver)");
    }

    static ChromeDriver start(String language, String... more) {
        ChromeOptions options = new ChromeOptions();
        options.setBinary(CHROMIUM.toString());
        options.addArguments(
                List.of(
                        "--headless=new",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-quic",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--lang=" + language,
                        "--accept-lang=" + language,
                        "--window-size=1366,920"));
        options.addArguments(more);
        ChromeDriverService service =
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(new File(DRIVER.toString()))
                        .usingAnyFreePort()
                        .withTimeout(Duration.ofMinutes(2))
                        .build();
        return new ChromeDriver(service, options);
    }

    static void configureTab(ChromeDriver driver, ZoneId zone, String startupScript) {
        driver.executeCdpCommand(
                "Page.addScriptToEvaluateOnNewDocument",
                Map.of("source", DOUBLE_CLICK + startupScript));
        driver.executeCdpCommand(
                "Emulation.setTimezoneOverride", Map.of("timezoneId", zone.getId()));
        setHeight(driver, HEIGHT);
    }

    static void setHeight(ChromeDriver driver, int pixels) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", WIDTH, "height", pixels, "deviceScaleFactor", 1, "mobile", false));
    }
}
