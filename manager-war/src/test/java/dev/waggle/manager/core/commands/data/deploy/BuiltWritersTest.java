package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.testing.TestImages;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When the services of a project's own image may have converted the volume that they share. */
class BuiltWritersTest extends MovedProject {
  private void release(int number, String target) {
    build(number);
    String image = TestImages.image(number);
    images = Optional.of(Map.of("shop_web", image, "shop_cron", image));
    String keys = ": {build: ., volumes: ['data:" + target + "']";
    deploy("web" + keys + "}", "cron" + keys + ", command: cron}");
  }

  @ParameterizedTest
  @CsvSource({
    "/var/www/html/, /var/www/html, true",
    "/var/www/html, /var/www/html/config, true",
    "/var/www/html, /app/files, false",
    "/app/media, /app/media, false"
  })
  void only_a_volume_of_the_image_stops_the_rollback(String volume, String target, boolean stops) {
    String request = "{\"From\":2,\"UnlessConverted\":true}";
    shop.layers.volumes.add(volume);
    release(1, target);
    shop.converge();
    release(2, target);

    if (stops) {
      assertThatThrownBy(() -> shop.rollBack(request))
          .hasMessageContainingAll("shop_cron on shop_data", "shop_web on shop_data");
    } else {
      assertThat(shop.rollBack(request).target()).contains(1L);
    }
  }
}
