package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.names.DnsRedirect;
import dev.waggle.model.id.NetworkId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DnsRedirectsTest {
  /**
   * The file outlasts an upgrade. A forgotten redirect would never be removed from its container.
   */
  @Test
  void the_redirects_that_a_released_agent_installed_are_known(@TempDir Path directory)
      throws IOException {
    Files.writeString(
        directory.resolve("detours"),
        """
        [{"Detour":{"PID":4242,"Network":"aaaaaaaaaaaaaaaaaaaaaaaaa","IP":"10.0.1.5","Gateway":"10.0.1.1"},\
        "Namespace":"net:[4026532999]","Udp":40000}]\
        """);
    DnsRedirects redirects = new DnsRedirects(directory);

    redirects.load();

    assertThat(redirects.inEffect())
        .containsExactly(
            new DnsRedirect(4242, new NetworkId("a".repeat(25)), "10.0.1.5", "10.0.1.1"));
  }
}
