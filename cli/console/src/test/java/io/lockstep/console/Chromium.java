package io.lockstep.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.sun.security.auth.module.UnixSystem;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;

/** A headless Chromium from the PATH. It finds controls by the words that a person sees, and waits until they are there. */
final class Chromium implements AutoCloseable {
    private static final int WIDE = 1_600;
    private static final int NARROW = 375;
    private static final int HEIGHT = 800;
    private static final int MAX_TABS = 100;
    private static final int LAPTOP = 1_366;
    /** With and without the browser's own bars. */
    private static final List<Integer> LAPTOP_HEIGHTS = List.of(620, 768);

    private static final String OVERFLOWING = "return [...document.querySelectorAll('.card, .timeline li > *')]"
            + ".filter(e => e.scrollWidth > e.clientWidth + 1).map(e => e.innerText)";

    final ChromeDriver driver;

    Chromium() {
        ChromeOptions options = new ChromeOptions().setBinary(program("chromium"));
        options.addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--hide-scrollbars",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        if (new UnixSystem().getUid() == 0) {
            options.addArguments("--no-sandbox"); // Chromium refuses to run as root otherwise
        }
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingPort(TestPortAllocator.take())
                        .usingDriverExecutable(program("chromedriver"))
                        .build(),
                options);
    }

    private static File program(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> new File(folder, name))
                .filter(File::canExecute)
                .findFirst()
                .orElseGet(() -> abort("there is no " + name + " on the PATH (Debian: chromium-driver)"));
    }

    Chromium open(String link) {
        driver.get("about:blank");
        resize(WIDE, HEIGHT);
        driver.get(link);
        return this;
    }

    /** Repeats the action until the page is ready for it. */
    Chromium eventually(ThrowingRunnable action) {
        try {
            await().atMost(RunningConsole.TIMEOUT)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(200))
                    .ignoreExceptionsInstanceOf(WebDriverException.class)
                    .untilAsserted(action);
        } catch (ConditionTimeoutException late) {
            throw new AssertionError("the page shows: " + text("body"), late);
        }
        return this;
    }

    /** Returns the visible text of all matching elements, on one line. */
    String text(String selector) {
        return String.valueOf(driver.executeScript(
                        "return [...document.querySelectorAll(arguments[0])].map(e => e.innerText).join(' ')",
                        selector))
                .replaceAll("\\s+", " ");
    }

    /** Returns the command of the page's advice that starts with these words. */
    String advised(String words) {
        seesIn(".advice", words);
        return text(".advice pre").replaceFirst(".*?(" + words + ".*?)( kv .*|$)", "$1");
    }

    Chromium sees(String... texts) {
        return seesIn("body", texts);
    }

    Chromium seesIn(String selector, String... texts) {
        return eventually(() -> assertThat(text(selector)).contains(texts));
    }

    Chromium counts(String selector, int count) {
        return eventually(() -> assertThat(driver.findElements(By.cssSelector(selector)))
                .as(selector)
                .hasSize(count));
    }

    Chromium click(String words) {
        return click(By.xpath(
                "//*[self::a or self::button or self::b][not(@aria-disabled='true')][text()[normalize-space()=\""
                        + words + "\"] or normalize-space()=\"" + words + "\"]"));
    }

    Chromium click(By element) {
        return eventually(() -> {
            // The driver would leave an element under the page's sticky header.
            driver.executeScript("arguments[0].scrollIntoView({block: 'center'})", driver.findElement(element));
            driver.findElement(element).click();
        });
    }

    Chromium type(String label, String text) {
        By field = By.xpath("//*[self::input or self::textarea][@aria-label=\"" + label
                + "\" or parent::label[starts-with(normalize-space(), \"" + label + "\")]]");
        return eventually(() -> driver.findElement(field).sendKeys(Keys.chord(Keys.CONTROL, "a"), text));
    }

    /** Reaches the control with the tab key, and presses Enter. */
    Chromium press(String words) {
        sees(words);
        for (int tabs = 0; !text(":focus").equals(words); tabs++) {
            assertThat(tabs).as("tabs to reach " + words).isLessThan(MAX_TABS);
            new Actions(driver).sendKeys(Keys.TAB).perform();
        }
        new Actions(driver).sendKeys(Keys.ENTER).perform();
        return this;
    }

    /** Hides the matching elements, so that a picture for the manual lacks what would soon be out of date. */
    Chromium hide(String selector) {
        driver.executeScript(
                "document.querySelectorAll(arguments[0]).forEach(e => e.style.display = 'none')", selector);
        return this;
    }

    /** Saves the page into target/screenshots, light and dark, narrow and wide. Nothing may stick out sideways. */
    Chromium photograph(String name) throws IOException {
        Path folder = Files.createDirectories(Path.of("target/screenshots"));
        for (int width : List.of(NARROW, WIDE)) {
            resize(width, HEIGHT);
            eventually(() -> assertThat(measure("scrollWidth"))
                    .as("the width of " + name)
                    .isLessThanOrEqualTo(width));
            eventually(() -> assertThat(driver.executeScript(OVERFLOWING))
                    .as("what overflows in " + name)
                    .isEqualTo(List.of()));
            resize(width, measure("scrollHeight"));
            for (String scheme : List.of("dark", "light")) {
                driver.executeCdpCommand(
                        "Emulation.setEmulatedMedia",
                        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
                driver.executeAsyncScript("requestAnimationFrame(() => requestAnimationFrame(arguments[0]))");
                Files.write(
                        folder.resolve(name + "-" + width + "-" + scheme + ".png"),
                        driver.getScreenshotAs(OutputType.BYTES));
            }
        }
        resize(WIDE, HEIGHT);
        return this;
    }

    /** Checks that a laptop's screen shows the whole element without scrolling, and saves that screen. */
    Chromium showsOnLaptop(String selector, String name) throws IOException {
        for (int height : LAPTOP_HEIGHTS) {
            resize(LAPTOP, height);
            driver.executeAsyncScript(
                    "scrollTo(0, 0); requestAnimationFrame(() => requestAnimationFrame(arguments[0]))");
            Number bottom = (Number) driver.executeScript(
                    "return document.querySelector(arguments[0]).getBoundingClientRect().bottom", selector);
            assertThat(bottom.intValue())
                    .as("the bottom of %s in %s", selector, name)
                    .isBetween(1, height);
        }
        Path folder = Files.createDirectories(Path.of("target/screenshots"));
        Files.write(folder.resolve(name + "-" + LAPTOP + ".png"), driver.getScreenshotAs(OutputType.BYTES));
        resize(WIDE, HEIGHT);
        return this;
    }

    /** Shrinks the window to the screen of a small phone. */
    Chromium onPhone() {
        resize(NARROW, LAPTOP_HEIGHTS.getFirst());
        return this;
    }

    Chromium hasOnScreen(String selector) {
        String script = "const box = document.querySelector(arguments[0]).getBoundingClientRect();"
                + " return box.top >= 0 && box.bottom <= innerHeight + 1";
        return eventually(() -> assertThat(driver.executeScript(script, selector))
                .as(selector + " is on the screen")
                .isEqualTo(true));
    }

    private int measure(String property) {
        return ((Number) driver.executeScript("return document.documentElement." + property)).intValue();
    }

    private void resize(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Fails if a script has thrown an exception, or has broken the content security policy. */
    @Override
    public void close() {
        try {
            assertThat(driver.manage().logs().get("browser").getAll())
                    .extracting(LogEntry::getMessage)
                    .noneMatch(line -> line.contains("Uncaught") || line.contains("Content Security Policy"));
        } finally {
            driver.quit();
        }
    }
}
