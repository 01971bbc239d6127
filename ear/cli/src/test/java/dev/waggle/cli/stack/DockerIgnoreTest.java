package dev.waggle.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.cli.local.DockerIgnore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DockerIgnoreTest {
  @ParameterizedTest
  @CsvSource({
    "node_modules,node_modules/,true",
    "node_modules,web/node_modules/,false",
    "**/node_modules,node_modules/,true",
    "**/node_modules,web/node_modules/a.js,true",
    "/log/,log/a,true",
    "./*.md,README.md,true",
    "*.md,docs/a.md,false",
    "a.?s,abjs,false",
    "*.py[co],a.pyc,true",
    "'#a',#a,false",
    "*.md;!README.md,README.md,false",
    "!README.md;*.md,README.md,true",
    "*;!src/main.js,src/,false",
    "*;!src/main.js,src/other.js,true",
    "*;!src/main.js,node_modules/,true",
    "../src,src/,false",
    "/../src,src/,true",
    "src/**.js,src/main.js,false",
    "src/**,src/lib/main.js,true",
    "**.js,src/main.js,true",
    "**.?s,src/main.js,false",
    "[z-a],z,false"
  })
  void patterns_mean_what_they_mean_to_a_build(
      String lines, String name, boolean excluded, @TempDir Path context) throws IOException {
    Files.writeString(context.resolve(".dockerignore"), lines.replace(";", "\r\n"));
    assertThat(DockerIgnore.read(context).excludes(context.resolve(name), name.endsWith("/")))
        .isEqualTo(excluded);
  }
}
