package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Most examples run only before a release. A tag without a stand-in must fail sooner. */
class ExampleImagesTest {
  private static final Pattern IMAGE =
      Pattern.compile("(?m)(?:image: |_IMAGE:-|IMAGE: \"|^FROM |^ARG \\w+=)([\\w/-]+:[\\w.-]+)");

  @Test
  void every_image_of_an_example_has_a_stand_in() throws IOException {
    Set<String> images = new TreeSet<>();
    try (Stream<Path> files = Files.walk(ExampleSwarm.EXAMPLES)) {
      for (Path file : files.filter(ExampleImagesTest::namesImages).toList()) {
        IMAGE.matcher(Files.readString(file)).results().forEach(one -> images.add(one.group(1)));
      }
    }
    List<String> names =
        Files.readAllLines(Path.of("tools/stand-ins/table")).stream()
            .filter(line -> line.matches("# \\S+:.*"))
            .flatMap(line -> Stream.of(line.replaceAll("^# | \\(.*", "").split(" ")))
            .toList();

    assertThat(images).as("add these to tools/stand-ins/table").isNotEmpty().isSubsetOf(names);
  }

  private static boolean namesImages(Path file) {
    return file.endsWith("Dockerfile") || file.toString().endsWith(".yaml");
  }
}
