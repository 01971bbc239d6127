package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real WordPress with MySQL comes back on a fresh machine, as {@code docs/guides/backup.md} says.
 */
@Timeout(1800)
class TotalLossIT {
  private static final String SECTION = "## If everything is lost";
  private static final String DEPLOY = "waggle stack deploy --resolve-image never";
  private static final String CURL = "curl -sSk --noproxy '*' --connect-to ::127.0.0.1: ";
  private static final String SITE = "https://blog.test/";

  /** All that outlasts the first machine: the project, and restic's repository. */
  private final Path kept;

  private final String blog;

  TotalLossIT(@TempDir Path kept) {
    this.kept = kept;
    blog = "cd " + kept + "/blog; ";
  }

  @Test
  void a_post_and_its_upload_outlast_the_swarm(@TempDir Path authority) throws IOException {
    Hosts.require("openssl", "dnsmasq", "wg");
    String upload;
    try (ExampleSwarm old = ExampleSwarm.of("gone", "10.55.63", 1, 0);
        Pebble ca = Pebble.start(old.hosts(), authority, Duration.ofDays(1))) {
      Terminal manager = setUp(old, ca);
      writeProject(manager, old.hosts().address(1, 8000));
      manager.run(blog + DEPLOY);
      upload = publish(manager);
      manager.run(blog + forBlog(BackupManual.backUpAndList()));
    }

    try (ExampleSwarm fresh = ExampleSwarm.of("gone", "10.55.63", 1, 0);
        Pebble ca = Pebble.start(fresh.hosts(), authority, Duration.ofDays(1))) {
      assertThat(fresh.engine(1).run("docker volume ls -q; docker ps -aq")).isEmpty();
      Terminal manager = setUp(fresh, ca);
      for (String line : BackupManual.commands("### Bring each project back")) {
        assertThat(manager.run("docker service ls")).doesNotContain("blog_wordpress");
        assertThat(manager.run(CURL + "-i " + SITE)).contains(" 404").doesNotContain("WordPress");
        manager.run(blog + forBlog(line).replace("waggle stack deploy", DEPLOY));
      }

      assertThat(manager.run(CURL + "'" + SITE + "?rest_route=/wp/v2/posts'")).contains("Bees fly");
      assertThat(manager.run(CURL + upload)).isEqualTo("honey");
      assertThat(manager.run(CURL + SITE + "wp-admin/install.php")).contains("Already Installed");
      manager.run(blog + forBlog(BackupManual.backUpAndList()));
    }
  }

  private static String forBlog(String lines) {
    return lines.replace("backup-uploads", "backup-wordpress");
  }

  /** Of the manual's first steps, {@code PlaybookIT} and {@code AlertsExampleIT} run the others. */
  private Terminal setUp(ExampleSwarm example, Pebble ca) throws IOException {
    example.loadHttps();
    example.load(List.of(1), "wordpress:6.8", "mysql:8.0", "postgres:18.7-alpine");
    example.load(List.of(1), "restic/restic:0.19.1", "rest-server:local");
    example.startBucket("-v %s/bucket:/data".formatted(kept));
    ca.pointOnlyForTheCa("blog.test", 1);
    assertThat(BackupManual.block(SECTION, "ansible-playbook"))
        .contains("/https/setup\" you@example.com");
    example.node(1).run(ca.setup("you@example.com"));
    return example.node(1);
  }

  private void writeProject(Terminal manager, String server) throws IOException {
    Path project = kept.resolve("blog");
    manager.checkOut("wordpress.yaml", project.toString());
    Files.writeString(project.resolve("compose.override.yaml"), BackupManual.jobs("### MySQL"));
    Files.writeString(
        project.resolve("backup.env"),
        "RESTIC_REPOSITORY=rest:http://" + server + "/blog\nRESTIC_PASSWORD=word\n");
  }

  /** Installs WordPress as its first visitor, and returns the address of an upload. */
  private String publish(Terminal manager) {
    manager.await(CURL + "-L " + SITE, "Installation");
    String form =
        "-d 'weblog_title=Bees&user_name=anna&admin_email=anna@blog.test&admin_password=w&admin_password2=w' ";
    manager.run(CURL + "-f " + form + SITE + "wp-admin/install.php?step=2");
    return manager.run(
        blog
            + """
            waggle stack exec -T wordpress php <<'END'
            <?php $_SERVER['HTTP_HOST'] = 'blog.test'; $_SERVER['HTTPS'] = 'on'; require 'wp-load.php';
            wp_insert_post(['post_title' => 'Bees fly', 'post_status' => 'publish']);
            echo wp_upload_bits('jar.txt', null, 'honey')['url'];
            END\
            """);
  }
}
