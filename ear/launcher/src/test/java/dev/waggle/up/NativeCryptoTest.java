package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeCryptoTest {
  @Test
  void without_a_usable_library_the_providers_stay(@TempDir Path lib) throws IOException {
    Provider[] before = Security.getProviders();
    Path own = lib.resolve(System.getProperty("os.arch"));

    assertThat(NativeCrypto.install(lib)).get().asString().contains(own.toString());
    Files.writeString(Files.createDirectory(own).resolve("damaged.jar"), "no jar");
    assertThat(NativeCrypto.install(lib)).get().asString().contains("ClassNotFound");
    assertThat(Security.getProviders()).containsExactly(before);
  }
}
