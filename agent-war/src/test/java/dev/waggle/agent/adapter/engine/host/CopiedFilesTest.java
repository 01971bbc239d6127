package dev.waggle.agent.adapter.engine.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DirectoryArchive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopiedFilesTest {
  private final Path www;

  CopiedFilesTest(@TempDir Path home) {
    www = home.resolve("shop/www");
  }

  private static DirectoryArchive archive(String text, String... names) {
    var archive = new DirectoryArchive("www", new TreeMap<>());
    for (String name : names) {
      archive
          .entries()
          .put(
              name,
              name.equals("sub")
                  ? DirectoryArchive.Entry.empty(DirectoryArchive.Kind.DIRECTORY)
                  : new DirectoryArchive.Entry(
                      DirectoryArchive.Kind.FILE,
                      Payload.of(text.getBytes(StandardCharsets.UTF_8))));
    }
    return archive;
  }

  private void copy(String text, String... names) throws IOException {
    CopiedFiles.update(HostPaths.ofThisProcess(), www.toString(), false, archive(text, names));
  }

  @Test
  void files_follow_the_project_unless_a_task_wrote_them() throws IOException {
    copy("1", "a", "edited", "dropped", "sub", "sub/old");
    List<Path> written = Stream.of("edited", "dropped", "upload").map(www::resolve).toList();
    for (Path file : written) {
      Files.writeString(file, "data");
    }
    copy("2", "a", "edited", "upload");
    assertThat(www.resolve("a")).hasContent("2");
    assertThat(www.resolve("sub")).doesNotExist();
    assertThat(written).allSatisfy(file -> assertThat(file).hasContent("data"));
  }

  @Test
  void no_link_is_followed(@TempDir Path other) throws IOException {
    copy("1", "a");
    Files.createSymbolicLink(www.resolve("sub"), other);
    copy("1", "sub", "sub/a");
    assertThat(other).isEmptyDirectory();
  }

  @Test
  void a_file_takes_the_place_of_the_empty_directory_that_the_engine_made() throws IOException {
    Files.createDirectories(www);
    CopiedFiles.update(HostPaths.ofThisProcess(), www.toString(), true, archive("1", "www"));
    assertThat(www).hasContent("1");
  }
}
