package dev.waggle.it.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.remote.RemoteWebDriver;

/** Drives a browser as a user would. It finds controls by their names, and counts the clicks. */
final class Browser implements AutoCloseable {
  /** Held so that its level survives GC. The level mutes warnings about unused DevTools. */
  private static final Logger SELENIUM = Logger.getLogger("org.openqa.selenium");

  private static final boolean FIREFOX = "firefox".equals(System.getProperty("waggle.browser"));
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_TABS = 150;

  /** Finds the visible, enabled control of that name, within the open dialog if there is one. */
  private static final String CONTROL =
      """
      const name = (e) => (e.getAttribute('aria-label') ?? e.innerText).trim().replace(/\\s+/g, ' ');
      const all = [...(document.querySelector('dialog:modal') ?? document)
          .querySelectorAll('a, button, summary')]
        .filter((e) => e.checkVisibility() && e.getAttribute('aria-disabled') !== 'true');
      return all.find((e) => name(e) === arguments[0])
        ?? all.find((e) => name(e).replace(/ [\\d,]+$/, '') === arguments[0]) ?? null;\
      """;

  /** A preload would inline a stylesheet that failed to load, against the page's policy. */
  private static final String AXE =
      """
      const done = arguments[0];
      axe.run({runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'], resultTypes: ['violations'], preload: false})
        .then((found) => found.violations.flatMap((v) => v.nodes.slice(0, 3)
          .map((n) => `${v.id} at ${n.target}: ${n.failureSummary}`)))
        .then((found) => document.documentElement.scrollWidth > innerWidth
          ? [...found, 'the page scrolls sideways'] : found)
        .then(done, (error) => done([String(error)]));\
      """;

  private static final String CLIPPED = resource("/console/clipped.js");

  private final BrowserProgram program;
  private final RemoteWebDriver driver;
  private int clicks;

  Browser() throws IOException {
    SELENIUM.setLevel(Level.SEVERE);
    program = FIREFOX ? new Firefox() : new Chromium();
    driver = program.driver();
    driver.manage().timeouts().scriptTimeout(TIMEOUT);
    program.emulate("light", 1280);
  }

  static void assumeInstalled() {
    if (FIREFOX) {
      Hosts.assumeInstalled("firefox-esr", "geckodriver");
    } else {
      Hosts.assumeInstalled("chromium", "chromedriver");
    }
  }

  /** Waits for the page to update. Ignores errors from elements that are redrawn meanwhile. */
  static ConditionFactory soon(String what) {
    return await(what)
        .atMost(TIMEOUT)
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
        .untilAsserted(() -> {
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

  /** Types into the focused element. */
  void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  /** Types over the content of the focused field. */
  void typeOver(String text) {
    new Actions(driver).keyDown(Keys.CONTROL).sendKeys("a").keyUp(Keys.CONTROL).perform();
    press(text);
  }

  /** Pastes over the content of the focused field. */
  void paste(String text) {
    run("document.activeElement.select()");
    run("document.execCommand('insertText', false, arguments[0])", text);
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
      assertThat(tabs).as("presses of Tab to reach %s", name).isLessThan(MAX_TABS);
      press(Keys.TAB);
    }
    enter();
  }

  void enter() {
    press(Keys.ENTER);
    clicks++;
  }

  /** Returns the visible text of all matching elements. */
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
        .untilAsserted(() -> {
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

  /** Runs axe-core and looks for clipped text: light and dark, wide and narrow. Keeps pictures. */
  void assertAccessible(String state) {
    if (Boolean.FALSE.equals(run("return 'axe' in window"))) {
      run(resource("/axe.min.js"));
    }
    try {
      for (int width : List.of(1280, 320)) {
        for (String scheme : program.schemes()) {
          program.emulate(scheme, width);
          picture(Path.of("target/console", "%s-%s-%d.png".formatted(state, scheme, width)));
          assertThat((List<?>) driver.executeAsyncScript(AXE))
              .as("%s, %s, %d px", state, scheme, width)
              .isEmpty();
        }
        assertThat((List<?>) run(CLIPPED)).as("clipped in %s, %d px", state, width).isEmpty();
      }
    } finally {
      program.emulate("light", 1280);
    }
  }

  /** The texts that are cut off, at the minimum width of each layout. */
  List<String> clipped() {
    List<String> found = new ArrayList<>();
    for (int width : List.of(320, 700, 960, 1240, 1280)) {
      program.emulate("light", width);
      ((List<?>) Objects.requireNonNull(run(CLIPPED)))
          .forEach(text -> found.add(width + " px: " + text));
    }
    return found;
  }

  private static String resource(String name) {
    try (InputStream script = Browser.class.getResourceAsStream(name)) {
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
    return program.errors();
  }

  @Override
  public void close() {
    program.close();
  }
}
