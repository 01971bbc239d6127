package dev.waggle.manager.adapter.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageFileTest {
  /** Reads from a fake source in which every file contains its own path. */
  private static Optional<PageFile> read(String path) throws IOException {
    return PageFile.read(
        path, name -> new ByteArrayInputStream(name.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void a_file_has_its_type_and_a_tag_of_its_content() throws IOException {
    PageFile index = read("/").orElseThrow();
    assertThat(index.bytes()).asString().isEqualTo("/ui/index.html");
    assertThat(index.type()).isEqualTo("text/html;charset=utf-8");
    assertThat(index.matchesEtag("\"x\", W/" + read("/index.html").orElseThrow().tag())).isTrue();
    assertThat(index.matchesEtag(read("/app.js").orElseThrow().tag())).isFalse();
    assertThat(PageFile.read("/app.js", _ -> null)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/../WEB-INF/a.json",
        "/a/../../b.js",
        "/.hidden.js",
        "/a\\b.js",
        "/pages/",
        "/a.class",
        "/js"
      })
  void nothing_else_of_the_archive_is_served(String path) throws IOException {
    assertThat(read(path)).isEmpty();
  }

  @Test
  void every_file_of_the_page_can_be_served() throws IOException {
    Path page = Path.of("src/main/webapp/ui");
    try (Stream<Path> files = Files.walk(page)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(read("/" + page.relativize(file))).as("%s", file).isPresent();
      }
    }
  }
}
