package dev.waggle.dist;

import static dev.waggle.dist.Shell.HERE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The life of the package on one {@link Machine}. */
class DebianIT extends Scenes {
  private static final Path PACKAGE = Shell.built("waggle_%s_" + Shell.ARCH + ".deb");
  private static final String HOST = "DOCKER_HOST=unix:///var/lib/waggle/waggle.sock";
  private static final String CONTAINERS =
      "docker inspect -f '{{.Id}} {{.State.StartedAt}}' $(docker ps -q -f name=web) | sort";
  private static final String RESOLVERS = "pgrep -x dnsmasq";
  private static final String PAGE =
      "busybox wget -qO- http://192.0.2.1:8080/hostname && echo served";
  private static final String KERNEL =
      "ip -o link | grep ' w[bxtp]-' || true; nft list tables | grep waggle || true";

  private static final String SUITE = System.getProperty("waggle.dist.suite", "bookworm");

  private Machine machine;
  private Shell root;
  private Shell anna;
  private String containers;

  @BeforeAll
  void boot() throws IOException {
    assumeTrue(
        HERE.attempt("[ $EUID = 0 ] && type mmdebstrap systemd-nspawn docker").status() == 0,
        "needs root, mmdebstrap, systemd-container and docker");
    machine = new Machine(SUITE, PACKAGE);
    root = machine.root();
    anna = root.then("runuser", "-u", "anna", "--", "env", "HOME=/home/anna", HOST);
    root.run(
        """
        ip link add eth0 type veth peer name cable; ip link set cable up; ip link set eth0 up
        ip address add 192.0.2.1/24 dev eth0
        useradd -m -G docker anna; useradd -m bob
        mkdir -p /srv/busybox/bin; cd /srv/busybox; cp /bin/busybox bin; chroot . /bin/busybox --install -s /bin
        tar -c . | docker import - busybox
        """);
  }

  @AfterAll
  void powerOff() {
    if (machine != null) {
      machine.close();
    }
  }

  @Test
  @Order(1)
  void the_installation_starts_nothing_and_says_how_to_go_on() {
    String said = root.run("apt-get install -qq -y --no-install-recommends /srv/waggle.deb");

    assertThat(said).contains("systemctl enable --now waggle", "export " + HOST);
    assertThat(root.attempt("systemctl is-active waggle").output()).isEqualTo("inactive");
    assertThat(root.attempt("systemctl is-enabled waggle-backup.timer").output())
        .isEqualTo("disabled");
    assertThat(root.run("systemd-analyze verify waggle.service; dpkg --verify waggle")).isEmpty();
    assertThat(root.run(KERNEL + "; pgrep -a java || true")).isEmpty();
    assertThat(root.attempt("type java").status() != 0).isEqualTo(Shell.OWN_JAVA);
    assertThat(root.run("stat -c %a /etc/default/waggle")).isEqualTo("600");
    assertThat(anna.run("man waggle")).contains("--data-dir=DIR");
    assertThat(anna.run("waggle prepare")).as("shares root's").contains("from /var/cache/waggle/");
    anna.run("test -r /var/cache/waggle/commands-*.jsa");
  }

  @Test
  @Order(2)
  void bad_input_is_one_line_and_damages_nothing() {
    String node = "waggle node --data-dir /srv/bad ";
    if (!Shell.OWN_JAVA) {
      assertThat(root.refusal("JAVA_HOME=/srv " + node)).contains("there is no /srv/bin/java");
    }
    assertThat(root.refusal(node + "--engine unix:///srv/none")).contains("no Docker Engine");
    assertThat(root.refusal("runuser -u bob -- env HOME=/home/bob waggle node"))
        .contains("may not use the Docker Engine");

    assertThat(root.refusal("waggle node --data-dir /home/bob"))
        .contains("belongs to another user");

    root.run("docker swarm init --advertise-addr 192.0.2.1");
    String held = root.refusal(node + "--listen 0.0.0.0:2377");
    root.run("docker swarm leave --force");
    assertThat(held).contains("held by Docker's own swarm");

    String files =
        "cd /srv/newer; find . -path ./tmp -prune -o -path ./log -prune -o -type f ! -name lock -exec cksum {} +";
    root.run(
        """
        mkdir -p /srv/newer/node /srv/newer/agent/tasks; cd /srv/newer
        echo waggle 99 >format; echo new >node/membership.json; echo new >agent/tasks/a.json
        """);
    String before = root.run(files);
    assertThat(root.attempt("waggle node --data-dir /srv/newer").output().lines())
        .last()
        .asString()
        .contains("written by a newer version", "start that version");
    assertThat(root.run(files)).isEqualTo(before);
  }

  @Test
  @Order(3)
  void the_group_docker_has_a_swarm_as_soon_as_systemctl_returns() {
    root.run(
        "echo WAGGLE_ADVERTISE=192.0.2.1 >>/etc/default/waggle; systemctl enable --now waggle");
    anna.run(
        """
        docker swarm init
        echo word | docker secret create word -
        docker network create -d overlay --attachable shop
        docker service create -d --no-resolve-image --name web --replicas 2 --network shop -p 8080:80 \
          --secret word --mount src=orders,dst=/orders busybox httpd -f -h /etc
        """);
    root.until(PAGE, "served");
    anna.until("docker service ls", "2/2");
    anna.run("docker run -d --name mine --network shop --stop-timeout 0 busybox sleep 9999");
    containers = root.run(CONTAINERS);

    assertThat(anna.run("waggle console")).containsPattern("http://\\w+\\.localhost:");
    assertThat(root.run("ss -Hltnp | awk '/\"java\"/ {print $4}'").lines())
        .as("the node's ports that are open to the network")
        .filteredOn(address -> !address.matches(".*(127\\.0\\.0\\.1|\\[::1).*"))
        .isNotEmpty()
        .allMatch(address -> address.matches(".*:237[78]"));
    assertThat(root.run("stat -c '%a %G' /var/lib/waggle/waggle.sock")).isEqualTo("660 docker");
    assertThat(
            root.attempt("runuser -u bob -- env HOME=/home/bob %s docker node ls", HOST).output())
        .contains("permission denied");
    assertThat(
            root.run(
                "find /var/cache /usr/share -path '*/waggle*' ! -path '/var/cache/man/*' \\( ! -user root -o ! -type l -perm /6022 \\)"))
        .isEmpty();
  }

  @Test
  @Order(4)
  void the_backup_timer_works_as_the_manual_says() throws IOException {
    assertThat(root.attempt("systemctl start waggle-backup").status()).isNotZero();
    root.until("journalctl -u waggle-backup", "cannot read /etc/waggle-backup.passphrase");

    root.run(documented("operation/swarm-backup.md", "(umask 077;"));

    assertThat(root.run("systemctl list-timers")).contains("waggle-backup.timer");
    assertThat(
            root.run(
                """
                waggle restore --check "$(ls /var/backups/waggle/* | tail -n 1)" \\
                  --passphrase-file /etc/waggle-backup.passphrase
                """))
        .contains("is an intact backup");
  }

  @Test
  @Order(5)
  void an_upgrade_restarts_the_node_and_no_container() {
    String pid = root.run("systemctl show -P MainPID waggle");
    String resolvers = root.run(RESOLVERS);
    root.run(
        """
        cd /srv; dpkg-deb -R waggle.deb next; sed -i 's/^Version: .*/Version: 99/' next/DEBIAN/control
        (cd next/usr/share/waggle/lib; echo 99 >version; sed -i "s/.* version$/$(cksum version)/" checksums)
        dpkg-deb -Znone -b next next.deb
        dpkg --unpack next.deb
        """);
    assertThat(anna.run("docker service ls")).as("half upgraded").contains("2/2");

    root.run("dpkg --configure -a");

    assertThat(root.run("systemctl show -P MainPID waggle")).isNotIn(pid, "0");
    assertThat(root.run("cat /proc/$(systemctl show -P MainPID waggle)/maps"))
        .contains("/var/cache/waggle/classes-");
    assertThat(root.run("waggle version; tail -n 1 /etc/default/waggle"))
        .isEqualTo("waggle 99\nWAGGLE_ADVERTISE=192.0.2.1");
    assertUndisturbed();
    assertThat(root.run(RESOLVERS)).isEqualTo(resolvers);
  }

  @Test
  @Order(6)
  void a_removal_keeps_the_data_and_the_containers() {
    assertThat(root.run("apt-get remove -qq -y waggle")).contains("data stays in /var/lib/waggle");
    assertThat(
            root.run(
                "pgrep -a java || true; ls -d /usr/share/waggle /var/cache/waggle 2>/dev/null || true"))
        .isEmpty();
    assertThat(root.run(PAGE)).contains("served");

    // A Java without a release file gets no class archive, which saves this test a minute.
    // A package with its own Java must ignore it.
    root.run(
        """
        mkdir -p /srv/java/bin; printf '#!/bin/sh\\nexec java "$@"\\n' >/srv/java/bin/java; chmod +x /srv/java/bin/java
        echo 'JAVA_HOME="/srv/java"' >>/etc/default/waggle
        dpkg -i /srv/next.deb; systemctl start waggle
        """);
    assertUndisturbed();
  }

  @Test
  @Order(7)
  @Tag("runtime")
  void the_two_packages_replace_each_other_and_stop_no_container() {
    String java = "readlink /proc/$(systemctl show -P MainPID waggle)/exe";

    // Debian 12 has no Java 25, so the package's own is moved out of it.
    root.run(
        """
        cd /srv; mv next/usr/share/waggle/lib/runtime jre; ln -s /srv/jre/bin/java /usr/local/bin
        sed -i '/ runtime\\//d' next/usr/share/waggle/lib/checksums; sed -i '/lib\\/runtime\\//d' next/DEBIAN/md5sums
        sed -i 's/^Version: .*/Version: 0.6.0/; s/^Architecture: .*/Architecture: all/' next/DEBIAN/control
        dpkg-deb -Znone -b next any.deb; dpkg -i any.deb; [ ! -e /usr/share/waggle/lib/runtime ]
        """);
    assertThat(root.run(java)).isEqualTo("/srv/jre/bin/java");
    assertUndisturbed();

    root.run(
        "apt-get install -qq -y --no-install-recommends /srv/next.deb; rm /usr/local/bin/java");
    assertThat(root.run(java)).isEqualTo("/usr/share/waggle/lib/runtime/bin/java");
    assertUndisturbed();
  }

  @Test
  @Order(8)
  void a_purge_leaves_alone_what_another_installation_runs_or_ran_last() {
    String purge = "/var/lib/dpkg/info/waggle.postrm purge";
    assertThat(root.attempt(purge).output()).contains("a node runs on this host", "is kept");

    root.run(
        """
        systemctl stop waggle; cp -a /usr/share/waggle /opt
        sed s,/usr/bin,/opt/waggle/bin, /usr/lib/systemd/system/waggle.service >/etc/systemd/system/waggle.service
        systemctl daemon-reload; systemctl start waggle; systemctl stop waggle
        """);
    assertThat(root.run(purge)).contains("not the last to run it");
    assertThat(root.run("systemctl is-enabled waggle; cat /etc/default/waggle"))
        .contains("enabled", "WAGGLE_ADVERTISE=192.0.2.1\n");

    root.run(
        "rm /etc/systemd/system/waggle.service; systemctl daemon-reload; systemctl start waggle");
    assertUndisturbed();
  }

  @Test
  @Order(9)
  void a_purge_deletes_the_node_and_nothing_of_the_administrators() {
    root.run(
        """
        echo mine >/var/lib/waggle/monday.backup
        echo mine >/var/lib/waggle/log/notes
        docker network create --label dev.waggle.network=a --label dev.waggle.swarm=other theirs
        id=0123456789012345678901234
        docker create --name other.1.$id -l com.docker.swarm.task.id=$id -l com.docker.swarm.node.id=$id busybox true
        """);

    assertThat(root.run("apt-get purge -qq -y waggle")).contains("this host is clean");

    assertThat(root.run("docker network ls -f label=dev.waggle.network --format '{{.Name}}'"))
        .isEqualTo("theirs");
    assertThat(root.run("cd /var/lib/waggle; ls -A; ls log").lines())
        .containsExactly("log", "monday.backup", "notes");
    assertThat(root.run(KERNEL + "; pgrep -a 'dnsmasq|java' || true")).isEmpty();
    assertThat(
            root.run(
                "find /etc /usr /var/cache -path /var/cache/man -prune -o -name '*waggle*' -print; find /run/waggle* -type f"))
        .isEqualTo("/etc/waggle-backup.passphrase");
    assertThat(root.run("ls /var/backups/waggle")).contains(".bak");
    assertThat(
            root.run(
                "docker restart mine >/dev/null; docker ps -a --format '{{.Names}}'; docker volume ls -q"))
        .isEqualTo("other.1.0123456789012345678901234\nmine\norders");
  }

  @Test
  @Order(10)
  void an_ordinary_user_runs_waggle_up_from_an_installation() {
    root.run("runuser -u bob -- env HOME=/home/bob /opt/waggle/bin/waggle prepare");
    root.run("systemd-run -u up --uid=bob /opt/waggle/bin/waggle up --nodes 1");
    try {
      root.until("journalctl -o cat -u up", "the next waggle up resumes");
      assertThat(root.run("ls /home/bob/.cache/waggle")).contains("classes-");
    } finally {
      root.run("systemctl stop up");
    }
  }

  @Test
  @Order(11)
  void the_image_runs_a_swarm_with_a_published_port() throws IOException {
    HERE.run("DOCKER_HOST=%s '%s/ear/dist/image' '%s'", machine.engine(), Shell.ROOT, PACKAGE);
    String documented =
        documented("operation/installing.md", "docker run -d --name waggle")
            .split("\n *docker exec")[0];
    root.run("rm -rf /var/lib/waggle\n" + documented);
    root.until("docker logs waggle", "the engine answers");
    root.run(
        """
        docker exec waggle docker swarm init --advertise-addr 192.0.2.1
        echo word | docker exec -i waggle docker secret create word -
        docker exec waggle docker service create -d --no-resolve-image --name web -p 8080:80 --secret word busybox httpd -f -h /etc
        """);
    root.until(PAGE, "served");
    containers = root.run(CONTAINERS);
    assertThat(root.run("nft list ruleset")).as("the host's nft").contains("table ip waggle");

    root.run("docker stop waggle; docker rm waggle\n" + documented);

    root.until("docker exec waggle docker node ls", "Ready");
    root.until(PAGE, "served");
    assertThat(root.run(CONTAINERS)).isEqualTo(containers);
  }

  /** The lines of a page from these words to the next empty line. */
  private static String documented(String name, String first) throws IOException {
    String page = Files.readString(Shell.ROOT.resolve("docs").resolve(name));
    return page.substring(page.indexOf(first)).split("\n\n")[0];
  }

  private void assertUndisturbed() {
    anna.until("docker node ls", "Ready");
    anna.until("docker service ls", "2/2");
    root.until(PAGE, "served");
    assertThat(root.run(CONTAINERS)).isEqualTo(containers).hasLineCount(2);
  }
}
