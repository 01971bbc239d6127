package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.os.Programs;
import dev.waggle.node.host.Confinement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the checks of a resolver's directory in {@code /proc}. */
class DnsmasqTest {
  @Test
  void a_watch_is_lacking_only_if_the_open_files_are_readable_and_show_none(@TempDir Path process)
      throws IOException {
    assertThat(Dnsmasq.lacksWatch(process, Duration.ZERO)).isFalse();

    Path open = Files.createDirectory(process.resolve("fdinfo")).resolve("6");
    Files.writeString(open, "");
    assertThat(Dnsmasq.lacksWatch(process, Duration.ZERO)).isFalse();

    Files.writeString(open, "pos:\t0\n");
    assertThat(Dnsmasq.lacksWatch(process, Duration.ofMillis(20))).isTrue();

    Files.writeString(open, "pos:\t0\ninotify wd:1 ino:21e973 sdev:fe00000 mask:288\n");
    assertThat(Dnsmasq.lacksWatch(process, Duration.ZERO)).isFalse();
  }

  @Test
  void a_start_that_apparmor_forbids_says_what_to_type() {
    Programs.ExitResult denied =
        new Programs.ExitResult(
            "dnsmasq", 3, "", "failed to open pidfile a.pid: Permission denied");
    Programs.ExitResult taken = new Programs.ExitResult("dnsmasq", 2, "", "Address already in use");
    Confinement enforced = new Confinement(_ -> "dnsmasq (enforce)\n");

    assertThat(Dnsmasq.failureReason(denied, enforced))
        .contains("AppArmor", "local/usr.sbin.dnsmasq");
    assertThat(Dnsmasq.failureReason(taken, enforced)).isEqualTo(taken.errorLine());
    assertThat(Dnsmasq.failureReason(denied, new Confinement(_ -> "")))
        .isEqualTo(denied.errorLine());
  }
}
