package dev.waggle.dist;

import static dev.waggle.dist.Shell.HERE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The package's Ansible playbook, from a laptop on fresh Debians. */
class PlaybookIT extends Scenes {
  private static final String TOOL =
      Shell.ROOT.resolve("integration-tests/tools/machines").toString();
  private static final String KEYS = "~/.config/waggle/*/*";

  private final Shell rig =
      HERE.then("env", "MACHINES_PREFIX=play", "MACHINES_NET=10.79.1")
          .then("MACHINES_SUITE=" + System.getProperty("waggle.dist.suite", "bookworm"));
  private final Shell laptop = rig.then(TOOL, "laptop");

  @BeforeAll
  void boot() {
    assumeTrue(Shell.OWN_JAVA, "needs JDK 25");
    machines("down");
    machines("up");
    machine(3).run("rm /etc/docker/daemon.json"); // the others keep the rig's
    laptop.run(
        "cd; cp '%s' waggle.deb; dpkg-deb -R waggle.deb tree; seq -f play%%g 3 >inventory",
        Shell.built("waggle_%s_" + Shell.ARCH + ".deb"));
  }

  @AfterAll
  void powerOff() {
    machines("down");
  }

  @Test
  @Order(1)
  void a_finding_of_the_doctor_stops_it() {
    succeeds("--tags install");
    machine(2).run("mv /usr/sbin/dnsmasq /root");

    assertThat(fails("")).containsPattern("\"FAIL +programs .*dnsmasq");

    assertThat(machine(1).run("docker info")).contains("Swarm: inactive");
    machine(2).run("mv /root/dnsmasq /usr/sbin");
  }

  @Test
  @Order(2)
  void machines_of_two_swarms_are_refused() {
    onAll("docker swarm init --advertise-addr eth0");

    assertThat(fails("")).contains("in different swarms");

    onAll("docker swarm leave --force");
  }

  @Test
  @Order(3)
  void the_first_run_makes_a_swarm_and_the_second_changes_nothing() {
    assertThat(succeeds("-e autolock=true"))
        .contains("export DOCKER_HOST=ssh://root@play1", "logs can fill this disk");

    assertThreeManagers();
    assertThat(machine(1).run("waggle settings")).containsPattern("cleanup +on");
    assertThat(machine(1).run("cat /etc/docker/daemon.json")).doesNotContain("max-size");
    assertThat(machine(3).run("cat /etc/docker/daemon.json")).contains("max-size");
    onAll("docker node ls; systemctl is-active waggle-backup.timer");
    assertThat(laptop.run("stat -c %a " + KEYS)).isEqualTo("600\n600");
    assertThat(succeeds("-e autolock=true")).doesNotContainPattern("changed=[1-9]");
  }

  @Test
  @Order(4)
  void no_upgrade_begins_while_a_manager_is_off() {
    pack(97);
    machines("poweroff 1");
    machine(2).until("docker node ls", "Down");

    assertThat(fails("")).contains("UNREACHABLE");
    assertThat(fails("--limit play2,play3")).contains("would cost the quorum");

    assertThat(machine(2).run("dpkg-query -W waggle")).endsWith(Shell.version());
  }

  @Test
  @Order(5)
  void a_wiped_first_machine_makes_no_second_swarm() {
    machines("replace 1");

    assertThat(fails("--limit play1")).contains("No swarm is created");
  }

  @Test
  @Order(6)
  void it_joins_and_the_upgrade_stops_at_a_machine_that_does_not_come_back() {
    machine(2)
        .run(
            """
            echo WAGGLE_JAVA_OPTS=-XX:+NoSuchOption >/root/broken
            mkdir /etc/systemd/system/waggle.service.d
            printf '[Service]\\nEnvironmentFile=-/root/broken\\n' >/etc/systemd/system/waggle.service.d/broken.conf
            """);

    assertThat(fails("")).contains("NoSuchOption");
    assertThat(fails("")).as("the next run").contains("NoSuchOption");

    assertThat(versions()).isEqualTo("97 97 " + Shell.version());
    laptop.run(
        """
        ssh root@play1 'waggle restore --check /var/backups/waggle/"$(ls /var/backups/waggle | head -n 1)" --passphrase-file -' \\
          <~/.config/waggle/*/backup-passphrase
        """);
  }

  @Test
  @Order(7)
  void the_next_run_finishes_the_upgrade_and_unlocks_each_manager() {
    machine(2).run("rm /root/broken");

    succeeds("");

    assertThat(versions()).isEqualTo("97 97 97");
    assertThreeManagers();
  }

  @Test
  @Order(8)
  void a_sudo_user_adds_a_worker() {
    machines("up 4");
    laptop.run("printf '[workers]\\nplay4 advertise=eth0\\n' >>~/inventory");

    succeeds("-u admin");

    assertThat(laptop.run("docker -H ssh://admin@play3 node ls -f role=worker"))
        .containsPattern("play4 +Ready");
  }

  @Test
  @Order(9)
  void a_listed_worker_gets_no_keys_whatever_role_it_has() {
    laptop.run("cd; printf '[workers]\\nplay3\\n' >more");

    assertThat(fails("-i more")).contains("is listed as a worker");
  }

  @Test
  @Order(10)
  void a_downgrade_is_refused() {
    pack(96);

    assertThat(fails("")).contains("96 is older than the installed 97");

    assertThat(versions()).isEqualTo("97 97 97");
  }

  /** Gives the package another version. It creates no class archive, which saves minutes. */
  private void pack(int version) {
    laptop.run(
        """
        cd; sed -i 's/^Version: .*/Version: %d/' tree/DEBIAN/control
        sed -i 's,/usr/bin/waggle prepare,true,' tree/DEBIAN/postinst
        dpkg-deb -Znone -b tree waggle.deb
        """,
        version);
  }

  private String succeeds(String options) {
    return play(options, true);
  }

  private String fails(String options) {
    return play(options, false);
  }

  private String play(String options, boolean succeeds) {
    Shell.Ended ended =
        laptop.attempt(
            """
            cd; ansible-playbook -vvv --diff -u root -i inventory -e package=waggle.deb %s \\
              tree/usr/share/waggle/examples/ansible/waggle.yml
            """,
            options);
    assertThat(ended.status() == 0).as(ended.output()).isEqualTo(succeeds);
    assertThat(ended.output()).doesNotContain("SWMTKN-", "SWMKEY-");
    assertThat(laptop.attempt("cat " + KEYS).output().lines()).noneMatch(ended.output()::contains);
    return ended.output();
  }

  private void assertThreeManagers() {
    String format = "{{.Status}} {{.ManagerStatus}}";
    assertThat(laptop.run("docker -H ssh://root@play2 node ls --format '%s'", format).lines())
        .containsExactlyInAnyOrder("Ready Leader", "Ready Reachable", "Ready Reachable");
  }

  private String versions() {
    return onAll("dpkg-query -W waggle | cut -f 2").replace('\n', ' ');
  }

  private String onAll(String script) {
    return laptop.run("for k in 1 2 3; do ssh root@play$k 'set -e; %s'; done", script);
  }

  private Shell machine(int number) {
    return rig.then(TOOL, "run", Integer.toString(number));
  }

  private void machines(String command) {
    rig.run("'%s' %s", TOOL, command);
  }
}
