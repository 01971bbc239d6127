package dev.waggle.testing;

import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Stored images without files, each made from a number. */
public final class TestImages {
  private TestImages() {}

  public static ImageContent content(long number) {
    return content(number, "amd64");
  }

  public static ImageContent content(long number, String architecture) {
    return new ImageContent(
        blob("manifest" + number),
        blob("config" + number),
        List.of(blob("base"), blob("top" + number)),
        "linux",
        architecture);
  }

  public static Blob blob(String text) {
    return new Blob("sha256:" + Sha256.hex(text.getBytes(StandardCharsets.UTF_8)), 256);
  }

  public static StoredImageName name(long number) {
    return StoredImageName.of("web", content(number).config().digest());
  }

  public static String image(long number) {
    return name(number).toString();
  }
}
