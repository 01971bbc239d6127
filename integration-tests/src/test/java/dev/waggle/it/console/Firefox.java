package dev.waggle.it.console;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.net.PortProber;
import org.openqa.selenium.remote.RemoteWebDriver;

/** Firefox through geckodriver, for {@code make suite NAME=firefox}. */
final class Firefox implements BrowserProgram {
  /** The preferences that would make Firefox contact a server in the background. */
  private static final List<String> SWITCHED_OFF =
      List.of(
          "app.normandy.enabled",
          "app.update.auto",
          "browser.newtabpage.enabled",
          "browser.region.update.enabled",
          "browser.safebrowsing.downloads.enabled",
          "browser.safebrowsing.malware.enabled",
          "browser.safebrowsing.phishing.enabled",
          "browser.search.update",
          "datareporting.healthreport.uploadEnabled",
          "datareporting.policy.dataSubmissionEnabled",
          "datareporting.usage.uploadEnabled",
          "dom.push.connection.enabled",
          "extensions.systemAddon.update.enabled",
          "extensions.update.enabled",
          "media.gmp-manager.updateEnabled",
          "network.captive-portal-service.enabled",
          "network.connectivity-service.enabled",
          "toolkit.telemetry.unified");

  private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
  private final Process gecko;
  private final RemoteWebDriver driver;

  Firefox() throws IOException {
    int port = PortProber.findFreePort();
    ProcessBuilder builder =
        new ProcessBuilder("geckodriver", "--port=" + port, "--websocket-port=0");
    // Without it a release ignores the preference services.settings.server.
    builder.environment().put("MOZ_REMOTE_SETTINGS_DEVTOOLS", "1");
    gecko = builder.redirectErrorStream(true).start();
    Thread reader = new Thread(() -> gecko.inputReader().lines().forEach(output::add));
    reader.setDaemon(true);
    reader.start();
    try {
      Browser.soon("geckodriver").until(() -> output.toString().contains("Listening on"));
      driver =
          new RemoteWebDriver(
              URI.create("http://127.0.0.1:" + port).toURL(),
              new ImmutableCapabilities("browserName", "firefox", "moz:firefoxOptions", options()),
              /* enableTracing= */ false);
    } catch (RuntimeException e) {
      end();
      throw e;
    }
  }

  private static Map<String, Object> options() {
    Map<String, Object> preferences = new HashMap<>();
    SWITCHED_OFF.forEach(name -> preferences.put(name, false));
    preferences.put("services.settings.server", "data:,#remote-settings-dummy/v1");
    // Blocks any other background request. Names under localhost need no DNS.
    preferences.put("network.dns.disabled", true);
    preferences.put("network.proxy.type", 0);
    preferences.put("ui.prefersReducedMotion", 1);
    return Map.of(
        "binary",
        BrowserProgram.onPath("firefox-esr").getPath(),
        "args",
        List.of("-headless"),
        "prefs",
        preferences);
  }

  @Override
  public RemoteWebDriver driver() {
    return driver;
  }

  @Override
  public List<String> schemes() {
    return List.of("light");
  }

  /** A window may stay wider than a phone, but it gets a phone's layout. */
  @Override
  public void emulate(String scheme, int width) {
    driver.manage().window().setSize(new Dimension(width, 900));
  }

  /** Firefox prints uncaught errors, but not Content-Security-Policy violations. */
  @Override
  public List<String> errors() {
    List<String> lines = new ArrayList<>();
    output.drainTo(lines);
    return lines.stream().filter(line -> line.startsWith("JavaScript error: http")).toList();
  }

  @Override
  public void close() {
    try {
      driver.quit();
    } finally {
      end();
    }
  }

  private void end() {
    gecko.descendants().forEach(ProcessHandle::destroy);
    gecko.toHandle().destroy();
  }
}
