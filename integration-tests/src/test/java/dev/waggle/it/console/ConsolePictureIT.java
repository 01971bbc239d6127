package dev.waggle.it.console;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code make screenshot}: the README's picture. */
@Tag("broad")
class ConsolePictureIT {
  @Test
  void the_overview_of_a_shop_with_one_problem() throws IOException {
    Browser.assumeInstalled();
    try (Shop shop = new Shop()) {
      shop.deploy();
      shop.deployTooLarge();
      shop.signIn("anna", "administrator");
      shop.browser.shows("#problems li", "search");
      shop.browser.shows("#map .node", "api", "web");

      shop.browser.picture(Path.of(System.getProperty("waggle.root"), "docs/console.png"));
    }
  }
}
