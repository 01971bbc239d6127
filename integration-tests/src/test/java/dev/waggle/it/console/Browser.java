package dev.waggle.it.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.security.auth.module.UnixSystem;
import dev.waggle.it.compat.Hosts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** Chromium in a person's hands. It finds controls by their names, and counts the clicks. */
final class Browser implements AutoCloseable {
  /** Kept: a logger that nobody holds forgets its level. It warns of DevTools, which are unused. */
  private static final Logger SELENIUM = Logger.getLogger("org.openqa.selenium");

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int MOST_TABS = 150;

  /** The visible control of that name that is switched on; in an open dialog if there is one. */
  private static final String CONTROL =
      """
      const name = (e) => (e.getAttribute('aria-label') ?? e.innerText).trim().replace(/\\s+/g, ' ');
      const all = [...(document.querySelector('dialog:modal') ?? document)
          .querySelectorAll('a, button, summary')]
        .filter((e) => e.checkVisibility() && e.getAttribute('aria-disabled') !== 'true');
      return all.find((e) => name(e) === arguments[0])
        ?? all.find((e) => name(e).replace(/ [\\d,]+$/, '') === arguments[0]) ?? null;""";

  private static final String AXE =
      """
      const done = arguments[0];
      axe.run({runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'], resultTypes: ['violations']})
        .then((found) => found.violations.flatMap((v) => v.nodes.slice(0, 3)
          .map((n) => `${v.id} at ${n.target}: ${n.failureSummary}`)))
        .then((found) => document.documentElement.scrollWidth > innerWidth
          ? [...found, 'the page scrolls sideways'] : found)
        .then(done, (error) => done([String(error)]));""";

  private final ChromeDriver driver;
  private int clicks;

  Browser() {
    SELENIUM.setLevel(Level.SEVERE);
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(onPath("chromium"))
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync");
    if (new UnixSystem().getUid() == 0) {
      options.addArguments("--no-sandbox");
    }
    LoggingPreferences logs = new LoggingPreferences();
    logs.enable(LogType.BROWSER, Level.SEVERE);
    options.setCapability("goog:loggingPrefs", logs);
    // With the driver named, Selenium looks for no download.
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(onPath("chromedriver"))
                .withTimeout(PATIENCE)
                .build(),
            options);
    driver.manage().timeouts().scriptTimeout(PATIENCE);
    emulate("light", 1280);
  }

  static void assumeInstalled() {
    Hosts.assumeInstalled("chromium", "chromedriver");
  }

  private static File onPath(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(dir -> new File(dir, program))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow();
  }

  /** Waits for what the page does by itself; an element may be redrawn meanwhile. */
  static ConditionFactory soon(String what) {
    return await(what)
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptionsInstanceOf(WebDriverException.class);
  }

  /** Loads the address as a new page, also if it differs from this one only behind the #. */
  void open(String address) {
    driver.get("about:blank");
    driver.get(address);
    clicks = 0;
  }

  String address() {
    return Objects.requireNonNull(driver.getCurrentUrl());
  }

  /** Loads a page of the console that this browser is at, such as {@code services/web}. */
  void visit(String page) {
    open(address().replaceFirst("#.*", "") + "#/" + page);
  }

  int clicks() {
    return clicks;
  }

  void click(String name) {
    soon("a control named " + name)
        .untilAsserted(
            () -> {
              WebElement control = (WebElement) run(CONTROL, name);
              assertThat(control).as("a control named %s in: %s", name, text("body")).isNotNull();
              control.click();
            });
    clicks++;
  }

  void clickAt(String selector) {
    soon(selector).untilAsserted(() -> driver.findElement(By.cssSelector(selector)).click());
    clicks++;
  }

  /** Types at the focus. */
  void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** Replaces what the field with the focus holds. */
  void typeOver(String text) {
    new Actions(driver).keyDown(Keys.CONTROL).sendKeys("a").keyUp(Keys.CONTROL).perform();
    press(text);
  }

  /** Pastes over what the field with the focus holds. */
  void paste(String text) {
    run("document.activeElement.select()");
    devTools("Input.insertText", Map.of("text", text));
  }

  void upload(String selector, Path file) {
    driver.findElement(By.cssSelector(selector)).sendKeys(file.toString());
  }

  void fill(String field, String text) {
    soon("the field " + field).untilAsserted(() -> driver.findElement(By.name(field)).click());
    typeOver(text);
  }

  /** Presses Tab until the control has the focus, then Enter. That counts as a click. */
  void tabTo(String name) {
    soon("a control named " + name).until(() -> run(CONTROL, name) != null);
    for (int tabs = 0; !driver.switchTo().activeElement().equals(run(CONTROL, name)); tabs++) {
      assertThat(tabs).as("presses of Tab to reach %s", name).isLessThan(MOST_TABS);
      press(Keys.TAB);
    }
    enter();
  }

  void enter() {
    press(Keys.ENTER);
    clicks++;
  }

  /** What a person reads in all elements that match. */
  String text(String selector) {
    return String.valueOf(
        run(
            "return [...document.querySelectorAll(arguments[0])].map((e) => e.innerText).join('\\n')",
            selector));
  }

  long count(String selector) {
    return number("return document.querySelectorAll(arguments[0]).length", selector).longValue();
  }

  void shows(String selector, String... texts) {
    soon(selector)
        .untilAsserted(
            () -> {
              assertThat(count(selector)).as("%s in: %s", selector, text("body")).isPositive();
              if (texts.length > 0) {
                assertThat(text(selector)).contains(texts);
              }
            });
  }

  void lacks(String selector) {
    soon("no " + selector)
        .untilAsserted(() -> assertThat(count(selector)).as(text("body")).isZero());
  }

  @Nullable Object run(String script, Object... arguments) {
    return driver.executeScript(script, arguments);
  }

  Number number(String script, Object... arguments) {
    return (Number) Objects.requireNonNull(run(script, arguments));
  }

  void devTools(String command, Map<String, Object> parameters) {
    driver.executeCdpCommand(command, parameters);
  }

  void emulate(String scheme, int width) {
    devTools(
        "Emulation.setEmulatedMedia",
        Map.of(
            "features",
            List.of(
                Map.of("name", "prefers-color-scheme", "value", scheme),
                // A colour that is fading has no contrast to judge.
                Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
    devTools(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Runs axe-core on the page as it is, light and dark, wide and narrow, and keeps pictures. */
  void assertAccessible(String state) {
    if (Boolean.FALSE.equals(run("return 'axe' in window"))) {
      run(axeScript());
    }
    try {
      for (int width : List.of(1280, 320)) {
        for (String scheme : List.of("light", "dark")) {
          emulate(scheme, width);
          picture(Path.of("target/console", "%s-%s-%d.png".formatted(state, scheme, width)));
          assertThat((List<?>) driver.executeAsyncScript(AXE))
              .as("%s, %s, %d px", state, scheme, width)
              .isEmpty();
        }
      }
    } finally {
      emulate("light", 1280);
    }
  }

  private static String axeScript() {
    try (InputStream script = Browser.class.getResourceAsStream("/axe.min.js")) {
      return new String(Objects.requireNonNull(script).readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void picture(Path file) {
    try {
      Files.createDirectories(file.getParent());
      Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Violations of the Content-Security-Policy and uncaught errors since the last call. Failed
   * requests are left out: refusals and outages are what the tests cause.
   */
  List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .filter(message -> !message.contains("Failed to load resource"))
        .toList();
  }

  @Override
  public void close() {
    driver.quit();
  }
}
