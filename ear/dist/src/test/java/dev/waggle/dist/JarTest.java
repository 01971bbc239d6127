package dev.waggle.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;

class JarTest {
  private static final String POM = "META-INF/maven/a/b/pom.properties";

  @Test
  void a_library_inside_a_war_is_listed_with_its_licence_and_notice() throws IOException {
    byte[] inner = zip(Map.of("META-INF/LICENSE.txt", "Copyright Anna".getBytes(UTF_8)));
    byte[] war = zip(Map.of(POM, pom("dev.waggle"), "WEB-INF/lib/postgresql-42.1.jar", inner));

    List<Jar> jars = Jar.read("a.war", war);

    assertThat(Copyright.list(Library.all(jars, List.of()), Optional.empty()))
        .endsWith("License: BSD-2-Clause\n  org.postgresql:postgresql 42.1\n");
    assertThat(Copyright.notices(jars))
        .contains("a.war!/WEB-INF/lib/postgresql-42.1.jar\n\nCopyright Anna");
  }

  @Test
  void nothing_is_shipped_whose_licence_is_unknown() {
    assertThatThrownBy(() -> Jar.read("a.jar", zip(Map.of(POM, pom("org.example")))))
        .hasMessageContaining("org.example:b has no licence");
    assertThatThrownBy(() -> Jar.read("a.jar", zip(Map.of("A.class", new byte[1]))))
        .hasMessageContaining("a.jar does not say what it is");
  }

  private static byte[] pom(String group) {
    return ("groupId=" + group + "\nartifactId=b\nversion=1\n").getBytes(UTF_8);
  }

  private static byte[] zip(Map<String, byte[]> entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue());
      }
    }
    return bytes.toByteArray();
  }
}
