package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerdRootTest {
  @TempDir Path machine;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          containerd                     | #root = "/a";[plugins.x];root = "/b"  |    | /var/lib/containerd
          containerd                     | version = 2;root = "/a" # moved       |    | /a
          containerd --root=/b           | root = "/a"                           |    | /b
          containerd                     | root = "/a";[grpc];  address = "/s"   | /s | /a
          containerd -a /s --root /b     | version = 2                           | /s | /b
          containerd -a /s --root /b     | version = 2                           |    |
          containerd --config /unread    | version = 2                           |    |
          """)
  void the_root_is_that_of_the_containerd_at_the_engines_socket(
      String command, String config, @Nullable String address, @Nullable Path root)
      throws IOException {
    write("s", "");
    write("run/containerd/containerd.sock", "");
    write("etc/containerd/config.toml", config.replace(';', '\n'));
    process(1, "\nUid:\t1000\t1000\nNSpid:\t1\n", "containerd --root /of-a-user");
    process(2, "\nUid:\t0\t0\nNSpid:\t2\t1\n", "containerd --root /of-a-container");
    process(3, "\nUid:\t0\t0\nNSpid:\t3\n", command);

    assertThat(new ContainerdRoot(machine).find(Optional.ofNullable(address)))
        .isEqualTo(Optional.ofNullable(root));
  }

  private void process(int pid, String status, String command) throws IOException {
    write("proc/" + pid + "/comm", "containerd\n");
    write("proc/" + pid + "/status", status);
    write("proc/" + pid + "/cmdline", command.replace(' ', '\0'));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(machine.resolve(file).getParent());
    Files.writeString(machine.resolve(file), text);
  }
}
