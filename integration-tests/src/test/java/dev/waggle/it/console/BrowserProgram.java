package dev.waggle.it.console;

import java.io.File;
import java.util.List;
import java.util.stream.Stream;
import org.openqa.selenium.remote.RemoteWebDriver;

/** The browser-specific operations that WebDriver does not cover. */
interface BrowserProgram extends AutoCloseable {
  RemoteWebDriver driver();

  /** Returns the colour schemes that the browser can emulate. */
  List<String> schemes();

  void emulate(String scheme, int width);

  /** See {@link Browser#errors}. */
  List<String> errors();

  @Override
  void close();

  static File onPath(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(dir -> new File(dir, program))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow();
  }
}
