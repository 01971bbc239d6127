package dev.waggle.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code make dist} wrote, as far as it can be tried without installing it. */
class ArchiveIT {
  /** Without a cache, so that no client leaves a class archive in a home. */
  private static final Shell HERE = Shell.HERE.then("env", "XDG_CACHE_HOME=/nonexistent");

  private static final String NAME =
      "waggle-" + Shell.version() + (Shell.OWN_JAVA ? "-" + Shell.ARCH : "");
  private static final Path ARCHIVE = Shell.built(NAME + ".tar.gz");
  private static final Path PACKAGE = Shell.built("waggle_%s_" + Shell.ARCH + ".deb");

  private static final String CLIENT_NAME = "waggle-client-" + Shell.version().split("\\+")[0];
  private static final Path CLIENT = Shell.built(CLIENT_NAME + ".tar.gz");
  private static final Path LINUX_CLIENT =
      Shell.built("waggle-linux-client-%s-" + Shell.ARCH + ".tar.gz");

  @TempDir static Path directory;
  private static Path tree;
  private static Path client;

  @BeforeAll
  static void unpack() {
    assumeTrue(
        HERE.attempt("[ $EUID = 0 ] && type docker busybox zsh groff systemd-analyze").status()
            == 0,
        "needs root, docker, busybox, zsh, groff and systemd-analyze");
    HERE.run("cd %s; chmod 755 .; tar -xf '%s'; install -d -o nobody home", directory, ARCHIVE);
    tree = directory.resolve(NAME);
    client = directory.resolve("my tools").resolve(CLIENT_NAME);
    HERE.run("cd %s; mkdir 'my tools' links; tar -C 'my tools' -xf '%s'", directory, CLIENT);
    HERE.run(
        "cd %s; ln -s '../my tools'/%s/bin/waggle links; ln -s links/waggle",
        directory, CLIENT_NAME);
    HERE.run(
        "cd %s; mkdir linux; tar -C linux -xf '%s' --strip-components=1",
        directory, Shell.OWN_JAVA ? LINUX_CLIENT : CLIENT);
  }

  @Test
  void an_ordinary_user_runs_a_swarm_from_a_tree_that_only_root_can_write() throws Exception {
    Path data = directory.resolve("home/.local/share/waggle");
    Shell user =
        HERE.then("unshare", "--net", "sh", "-c", "ip link set lo up; exec \"$@\"", "-")
            .then("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups")
            .then("env", "HOME=" + directory.resolve("home"))
            .then("DOCKER_HOST=unix://" + data.resolve("waggle.sock"));
    String version = Shell.version().split("\\+")[0];
    assertThat(user.run("%s/bin/waggle version", tree)).isEqualTo("waggle " + version);

    Process node =
        user.start(directory.resolve("out"), "exec " + tree + "/bin/waggle node --runtime process");
    try {
      user.until("docker version || cat " + directory.resolve("out"), "Server: Waggle");
      assertThat(
              user.run(
                  "docker version -f '{{range .Server.Components}}{{.Name}} {{.Version}};{{end}}'"))
          .startsWith("Engine 28.5.0+waggle;")
          .endsWith("Waggle " + version + ";");
      assertThat(node.info().command().orElseThrow().startsWith(tree + "/lib/runtime"))
          .isEqualTo(Shell.OWN_JAVA);
      user.run("docker swarm init --advertise-addr 127.0.0.1");
      user.run("docker service create -d --no-resolve-image --name hello any sleep 600");
      user.until("docker service ls", "1/1");
      theTimersCommandKeepsSeveralBackups(user, data);
      theClientWorksWithACertificate(node.pid(), data);
      assertThat(user.run("unset DOCKER_HOST; %s/waggle explain hello", directory))
          .contains("hello: ");
      user.run("docker swarm leave --force");
    } finally {
      node.descendants().forEach(ProcessHandle::destroy);
      node.destroy();
      node.waitFor();
    }
    assertThat(node.exitValue()).isEqualTo(143);
  }

  private static void theClientWorksWithACertificate(long node, Path data) {
    String typed =
        """
        cd %s; ./waggle client add ci --data-dir %s >/dev/null
        export DOCKER_HOST=tcp://127.0.0.1:2377 DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=$PWD/ci
        mount -t tmpfs none /var/lib # hides a node of this machine
        ./waggle explain hello; linux/bin/waggle settings grace=77s
        """;
    Shell laptop = HERE.then("nsenter", "--net", "-t", "" + node, "unshare", "--mount");
    assertThat(laptop.run(typed, directory, data))
        .contains("hello: ")
        .containsPattern("grace +77s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/bin/sh", "busybox sh"})
  void the_client_needs_only_java_and_posix_tools(String shell) {
    String typed =
        """
        cd %s; mkdir -p posix
        for tool in busybox cat dirname env id readlink; do ln -sf $(type -p busybox) posix/$tool; done
        export JAVA_HOME='%s' PATH=$PWD/posix root=nginx
        waggle() { %s waggle "$@"; }
        waggle version; waggle top --help
        echo 'services: {web: {image: $root}}' | waggle stack config -c - shop
        waggle node || echo status $?
        """;
    assertThat(HERE.run(typed, directory, System.getProperty("java.home"), shell))
        .startsWith("waggle 0.")
        .contains("--watch", "nginx", "needs the server")
        .endsWith("status 1");
  }

  @Test
  void the_client_says_in_one_line_which_java_to_install() {
    HERE.run(
        """
        cd %s; printf '#!/bin/sh\\necho openjdk full version \\\\"21.0.9+10\\\\" >&2' |
          install -D /dev/stdin old/bin/java
        """,
        directory);
    assertThat(HERE.refusal("JAVA_HOME=%1$s/old %1$s/waggle top", directory))
        .contains("is too old: install Java 25");
    assertThat(HERE.refusal("JAVA_HOME=/nowhere %s/waggle top", directory))
        .contains("no java found: install Java 25");
  }

  @Test
  @Tag("runtime")
  void the_linux_client_needs_no_java_and_has_all_modules_that_its_code_names() {
    String typed =
        """
        cd %s; echo 'services: {web: {image: nginx}}' |
          JAVA_HOME=/nowhere linux/bin/waggle stack config -c - shop
        """;
    assertThat(HERE.run(typed, directory)).contains("nginx").doesNotContain("Exception", "WARN");
    String needed =
        HERE.run(
            """
            cd %s/linux/lib
            '%s/bin/jdeps' --ignore-missing-deps --print-module-deps {cli,compose,model,node,protocol}.jar
            """,
            directory, System.getProperty("java.home"));
    assertThat(directory.resolve("linux/lib/runtime/release"))
        .content()
        .contains(needed.split(","));
    assertThat(directory.resolve("linux/share/doc/waggle/sbom.cdx.json"))
        .content()
        .contains("pkg:generic/openjdk@");
    assertThat(LINUX_CLIENT.toFile().length()).as("GitHub warns at 50 MB").isLessThan(50_000_000);
  }

  @Test
  @Tag("runtime")
  void the_linux_client_names_the_other_one_where_its_java_does_not_run() {
    HERE.run(
        "cd %s; mkdir -p foreign/lib/runtime/bin; cp -r linux/bin foreign; echo '#!/no/glibc' | install /dev/stdin foreign/lib/runtime/bin/java",
        directory);
    assertThat(HERE.refusal("%s/foreign/bin/waggle top", directory)).contains("use waggle-client-");
  }

  @Test
  void apt_takes_the_package_for_an_upgrade_and_a_snapshot_for_older_than_its_release() {
    String version = HERE.run("dpkg-deb -f '%s' Version", PACKAGE);
    for (String older : List.of("0.6.0", "0.6.0+java21", "0.6.0+jre25.0.3", "0.6.0+jre26")) {
      HERE.run("dpkg --compare-versions %s lt %s", older, version);
    }
    String release = Shell.version().split("[-+]")[0];
    String order = Shell.version().contains("-SNAPSHOT") ? "lt" : "ge";
    HERE.run("dpkg --compare-versions %s %s %s", version, order, release);
  }

  @Test
  void the_client_creates_a_class_archive_at_its_first_use_and_loads_none_of_another_user() {
    Path cache = directory.resolve("my cache");
    HERE.run("mkdir '%s'; tar -C %s -xf '%s'", cache, directory, CLIENT);
    Shell shell =
        HERE.then("env", "XDG_CACHE_HOME=" + cache, "JAVA_HOME=" + System.getProperty("java.home"));
    String typed =
        """
        cd %s; echo 'services: {web: {image: nginx}}' |
          _JAVA_OPTIONS=-Xlog:class+load:file=loaded bin/waggle stack config -c - shop 2>&1 | grep nginx
        grep ' dev.waggle.cli.Waggle ' loaded
        """
            .formatted(directory.resolve(CLIENT_NAME));
    assertThat(shell.run("%s", typed)).contains("cli.jar");

    shell.until("cd \"$XDG_CACHE_HOME/waggle\"; ls *.jsa", "client-");
    assertThat(shell.run("%s", typed)).contains("shared objects file");
    HERE.run("chown -R nobody '%s'", cache);
    assertThat(shell.run("%s", typed)).contains("cli.jar");
  }

  @Test
  void the_client_is_small_and_lists_only_its_own_libraries() {
    assertThat(CLIENT.toFile().length()).isBetween(1L, 15_000_000L);
    assertThat(client.resolve("share/doc/waggle/sbom.cdx.json"))
        .content()
        .contains("pkg:maven/info.picocli/picocli@4")
        .doesNotContain("payara");
    assertThat(client.resolve("share/doc/waggle/copyright")).content().contains("picocli");
  }

  @Test
  void the_examples_run_from_the_package_and_from_both_archives() {
    HERE.run("dpkg-deb -x '%s' %s", PACKAGE, directory.resolve("deb"));
    for (Path prefix : List.of(directory.resolve("deb/usr"), tree, client)) {
      Path examples = prefix.resolve("share/waggle/examples");
      assertThat(
              HERE.run(
                  "cd '%s'; https/setup --help; https/cert --help; alerts/setup --help", examples))
          .contains("Let's Encrypt", "Alertmanager");
      assertThat(examples.resolve("ci/tunnel")).isExecutable();
      assertThat(examples.resolve("alerts/waggle.rules.yml")).content().contains("WaggleNoLeader");
    }
  }

  @Test
  void a_copy_of_the_tutorials_project_loads() {
    String typed =
        """
        cd %s; cp -r '%s/share/waggle/examples/shop' .; cd shop
        echo RESTIC_PASSWORD=x >backup.env
        SITE=shop.test DB_PASSWORD=x BACKUP=1d ../waggle stack config %s
        """;
    assertThat(HERE.run(typed, directory, client, "")).contains("shop.test", "dev.waggle.cron");
    assertThat(HERE.run(typed, directory, client, "-c compose.replicated.yaml"))
        .contains("shop.test", "migrate.py", "dev.waggle.max-unavailable");
  }

  @Test
  void the_java_example_has_all_its_files() {
    String typed =
        """
        cd '%s/share/waggle/examples/java'; diff -r -x target . '%s'
        SITE=cart.test DB_PASSWORD=x '%s/waggle' stack config
        """;
    Path source = Path.of("../../examples/java").toAbsolutePath();
    assertThat(HERE.run(typed, client, source, directory)).contains("cart.test", "10.0.200.0/24");
  }

  @Test
  void zsh_completes_at_a_terminal() {
    String typed =
        """
        cd '%s'; timeout 60 zsh -f <<'END'
        zmodload zsh/zpty; zpty shell zsh -f
        zpty -w shell 'fpath+=($PWD/share/zsh/vendor-completions); autoload compinit; compinit -uD'
        zpty -w shell 'waggle() { echo "got $*." }'
        zpty -w shell $'waggle sta\\tdep\\t--dialect=d\\t--pru\\t-c lib/ver\\t; waggle set\\treb\\tof\\t; echo $((6*7))end'
        zpty -r shell seen '*42end*'; echo $seen
        END
        """;
    assertThat(HERE.run(typed, client))
        .contains(
            "got stack deploy --dialect=docker --prune -c lib/version.",
            "got settings rebalance=off.");
  }

  /** The unit's own line, with settings as {@code /etc/default/waggle} would give them. */
  private static void theTimersCommandKeepsSeveralBackups(Shell user, Path data) {
    String run =
        """
        cd; unit=%1$s/share/waggle/waggle-backup.service; unset DOCKER_HOST
        export $(sed -n 's/^Environment=//p' $unit) WAGGLE_DATA_DIR=%2$s
        export WAGGLE_BACKUP_DIR=kept WAGGLE_BACKUP_KEEP=2 WAGGLE_BACKUP_KEY=${WAGGLE_BACKUP_KEY/\\/etc/.}
        eval "$(sed -n 's|^ExecStart=/usr|%1$s|p' $unit)"
        """
            .formatted(tree, data);
    user.run("cd; echo correct horse >waggle-backup.passphrase");
    user.run(run);
    user.run(
        "cd ~/kept; f=$(ls); cp $f ${f%-*}-20210101T000000Z.bak; mv $f ${f%-*}-20200101T000000Z.bak");
    assertThat(user.run(run)).containsPattern("Deleted kept/swarm-\\w{12}-20200101T000000Z.bak");
    String kept = user.run("ls -A ~/kept");
    assertThat(kept).hasLineCount(2);

    user.run("echo short >~/waggle-backup.passphrase");
    assertThat(user.refusal(run)).contains("passphrase");
    assertThat(user.run("ls -A ~/kept")).isEqualTo(kept);
  }

  @Test
  void the_package_has_its_units_a_changelog_and_no_invented_address() {
    assertThat(HERE.run("dpkg-deb -c '%s'", PACKAGE))
        .contains("system/waggle.service", "system/waggle-backup.service")
        .contains("system/waggle-backup.timer", "doc/waggle/changelog.gz")
        .doesNotContain(".wants");
    assertThat(HERE.run("dpkg-deb -f '%s'", PACKAGE)).doesNotContain("example.", "@HOMEPAGE@");
    assertThat(tree.resolve("share/waggle/waggle.service"))
        .content()
        .contains("\nOOMScoreAdjust=-500\n");
  }

  @Test
  void needrestart_is_told_to_leave_the_node_alone() {
    assertThat(HERE.run("dpkg-deb -I '%s' conffiles", PACKAGE))
        .isEqualTo("/etc/needrestart/conf.d/waggle.conf");
    String verdicts =
        """
        perl -e 'do shift; "waggle.service" =~ $_ and print $nrconf{override_rc}{$_}
          for keys %%{$nrconf{override_rc}}' %s/share/waggle/needrestart.conf
        """;
    assertThat(HERE.run(verdicts, tree)).isEqualTo("0");
  }

  @Test
  void no_link_of_the_shipped_pages_leads_out_of_them() {
    assertThat(
            HERE.run(
                """
                cd %s/share/doc/waggle
                grep -roE --include='*.md' '\\]\\([^)#: ]+[)#]' . | while IFS=: read -r page link; do
                  [ -e "${page%%/*}/${link:2:-1}" ] || echo "$page $link"
                done
                """,
                tree))
        .isEmpty();
  }

  @Test
  void each_stays_under_160_megabytes_or_under_200_with_its_own_java() {
    long max = Shell.OWN_JAVA ? 200_000_000 : 160_000_000;
    assertThat(ARCHIVE.toFile().length()).isBetween(1L, max);
    assertThat(PACKAGE.toFile().length()).isBetween(1L, max);
  }

  @Test
  void every_file_is_roots_and_nobody_else_can_change_it() {
    assertThat(HERE.run("dpkg-deb -c '%s'; tar -tvf '%s'", PACKAGE, ARCHIVE).lines())
        .hasSizeGreaterThan(600)
        .allMatch(line -> line.matches("(-rw-r--r--|[d-]rwxr-xr-x|l\\S+) (root/root|0/0) .*"));
  }

  @Test
  void systemd_and_groff_have_no_complaint() {
    assertThat(
            HERE.run(
                """
                cd %s
                for unit in share/waggle/*.{service,timer}; do
                  sed "s|/usr/bin/waggle|$PWD/bin/waggle|" $unit >../${unit##*/}
                done
                systemd-analyze verify --man=no ../*.{service,timer}
                zcat share/man/man1/waggle.1.gz | groff -man -Tutf8 -ww -z
                """,
                tree))
        .isEmpty();
  }

  @Test
  void the_sbom_has_the_checksum_of_every_jar() throws IOException {
    String sums =
        HERE.run("cd %s/lib; sha256sum *.war lib/*.jar server/runtime/* | cut -c -64", tree);
    assertThat(Shell.built(NAME + ".cdx.json"))
        .content()
        .contains(sums.split("\n"))
        .contains(
            "pkg:maven/org.jgroups/jgroups@", "pkg:maven/com.hazelcast/", "pkg:npm/lit-html@");
  }
}
