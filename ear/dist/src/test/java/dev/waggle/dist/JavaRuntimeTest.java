package dev.waggle.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JavaRuntimeTest {
  private static final Optional<JavaRuntime> RUNTIME =
      Optional.of(new JavaRuntime("Eclipse Adoptium", "25.0.3+9-LTS"));

  @Test
  void the_sbom_names_it_as_scanners_know_it() {
    assertThat(Sbom.of("1", List.of(), List.of(), RUNTIME))
        .contains("Eclipse Adoptium", "25.0.3+9-LTS", ":openjdk:25.0.3:*", JavaRuntime.LICENCE);
    assertThat(Sbom.of("1", List.of(), List.of(), Optional.empty())).doesNotContain("openjdk");
  }

  @Test
  void the_copyright_names_its_maker_and_its_licence() {
    assertThat(Copyright.list(List.of(), RUNTIME))
        .contains("OpenJDK 25.0.3+9-LTS", "Eclipse Adoptium", "License: " + JavaRuntime.LICENCE);
    assertThat(Copyright.list(List.of(), Optional.empty())).doesNotContain("OpenJDK");
  }
}
