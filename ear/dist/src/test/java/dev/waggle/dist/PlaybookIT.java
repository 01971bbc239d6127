package dev.waggle.dist;

import static dev.waggle.dist.Shell.HERE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The package's Ansible playbook, from a laptop on fresh Debians. */
class PlaybookIT extends Scenes {
  private static final String TOOL =
      Shell.ROOT.resolve("integration-tests/tools/machines").toString();
  private static final String KEYS = "~/.config/waggle/*/{backup-passphrase,unlock-key}";
  private static final String NET = "10.79.1";
  private static final String PATH = "PATH=~/tree/usr/share/waggle/bin:$PATH; ";
  private static final String CURL = "curl -sS -m 20 --cacert ~/ca/root.crt https://shop.test";

  private final Shell rig =
      HERE.then("env", "MACHINES_PREFIX=play", "MACHINES_NET=" + NET)
          .then("MACHINES_SUITE=" + System.getProperty("waggle.dist.suite", "bookworm"));
  private final Shell laptop = rig.then(TOOL, "laptop");

  @BeforeAll
  void boot() {
    machines("down");
    machines("up");
    machine(3).run("rm /etc/docker/daemon.json"); // the others keep the rig's
    laptop.run(
        "cd; cp '%s' waggle.deb; dpkg-deb -R waggle.deb tree; echo play1 >inventory",
        Shell.built("waggle_%s_" + Shell.ARCH + ".deb"));
    // Not on the laptop, which has no way out.
    HERE.run(
        """
        cd '%s'; home='%s'
        .ci/unpack-debian "$home/ca" forky pebble
        sed -n 's/${TRAEFIK_IMAGE:-//; s/}$//; s/^ *image: //p' examples/https/compose.yaml | xargs integration-tests/tools/stand-in >"$home/images.tar"
        """,
        Shell.ROOT, laptop.run("echo ~"));
  }

  @AfterAll
  void powerOff() {
    machines("down");
  }

  @Test
  @Order(1)
  void docker_from_snap_is_refused() {
    machine(1).run("install -D /bin/true /snap/bin/docker");

    assertThat(fails("")).contains("snap remove docker");

    machine(1).run("rm -r /snap; test ! -e /usr/bin/waggle");
  }

  @Test
  @Order(2)
  void a_public_and_a_private_address_need_a_choice() {
    // From outside: only the package brings the machine its ip command.
    HERE.run("ip -n play1 address add 203.0.113.1/32 dev eth0");

    assertThat(fails("")).contains("-e advertise=", "eth0 has 203.0.113.1 (public)");

    assertThat(machine(1).run("docker info")).contains("Swarm: inactive");
    assertThat(machine(1).run("ls -A /var/cache/waggle || true")).doesNotContain("classes-");
  }

  @Test
  @Order(3)
  void a_finding_of_the_doctor_stops_it() {
    machine(1).run("mv /usr/sbin/dnsmasq /root");

    assertThat(fails("-e advertise=eth0")).containsPattern("\"FAIL +programs .*dnsmasq");

    assertThat(machine(1).run("docker info")).contains("Swarm: inactive");
    machine(1).run("mv /root/dnsmasq /usr/sbin");
  }

  @Test
  @Order(4)
  void one_server_becomes_an_encrypting_swarm_whose_backup_is_on_the_laptop() {
    assertThat(succeeds("-e advertise=eth0 -e firewall=on"))
        .contains("export DOCKER_HOST=ssh://root@play1", "logs can fill this disk");

    assertThat(machine(1).run("waggle settings"))
        .containsPattern("cleanup +on")
        .containsPattern("encrypt +on");
    machine(1).run("! apt-cache show docker-buildx || docker buildx version");
    machine(1).run("systemctl is-active waggle-prepare || ls /var/cache/waggle/classes-*");
    laptop.run(
        PATH + "cd ~/.config/waggle/*; waggle restore --check *.bak --passphrase-file backup-*");
  }

  @Test
  @Order(5)
  void its_ports_stay_closed_to_strangers() {
    assertThat(reaches(1, 2377)).isFalse();
    assertThat(reaches(1, 22)).isTrue();

    machine(1).run("systemctl start nftables; systemctl reload nftables");
    assertThat(reaches(1, 2377)).as("after nftables has flushed all tables").isFalse();

    machine(1).run("sync");
    machines("poweroff 1");
    machines("poweron 1");
    machine(1).until("docker node ls", "Leader");
    assertThat(reaches(1, 2377)).as("after a boot").isFalse();
  }

  @Test
  @Order(6)
  void it_serves_https() {
    machines("name shop.test 1");
    // The machines' name server has port 53, so only the CA's own one starts.
    laptop.run(
        """
        cd; mkdir -p ca/names; echo '%2$s.1 shop.test' >ca/names/shop
        setsid -f '%1$s/integration-tests/tools/pebble' ca %2$s.254 >ca/log 2>&1
        """,
        Shell.ROOT, NET);
    laptop.until("ls ~/ca", "root.crt");
    loadImages(1);

    laptop.run(
        PATH
            + """
            cd; export DOCKER_HOST=ssh://root@play1
            ACME=https://%s.254:14000/dir ACME_CA_FILE=ca/api.crt tree/usr/share/waggle/examples/https/setup me@shop.test
            mkdir shop; cd shop; cat >compose.yaml <<END
            services:
              web:
                image: $(grep -o "goacme/lego:.*" ../tree/usr/share/waggle/examples/https/compose.yaml)
                entrypoint: [sh, -c, "echo served >/tmp/index.html; exec httpd -f -p 8000 -h /tmp"]
                x-waggle-site: shop.test:8000
            END
            waggle stack deploy --yes --resolve-image never
            """,
        NET);

    laptop.until(CURL, "served");
  }

  @Test
  @Order(7)
  void machines_of_two_swarms_are_refused() {
    laptop.run("seq -f play%g 2 >~/inventory");
    succeeds("--tags install");
    machine(2).run("docker swarm init --advertise-addr eth0");

    assertThat(fails("")).contains("in different swarms");

    machine(2).run("docker swarm leave --force");
  }

  @Test
  @Order(8)
  void no_machine_joins_over_a_blocked_path() {
    machine(2)
        .run(
            """
            nft 'add table inet provider; add chain inet provider input { type filter hook input priority 0; }'
            nft add rule inet provider input udp dport 51871 drop
            """);

    assertThat(fails("")).contains("does not reach play2 at " + NET + ".2 port 51871/udp. No");

    assertThat(machine(2).run("docker info")).contains("Swarm: inactive");
    machine(2).run("nft delete table inet provider");
  }

  @Test
  @Order(9)
  void two_more_addresses_make_three_managers_and_no_request_fails() {
    loadImages(2);
    laptop.run(
        """
        cd; seq -f play%%g 3 >inventory; touch asking
        setsid -f sh -c 'while [ -e asking ]; do %s; sleep 0.2; done; touch asked' >answers 2>&1
        """,
        CURL);

    succeeds("-e autolock=true");
    loadImages(3);
    for (int k = 2; k <= 3; k++) {
      laptop.until(CURL + " --connect-to ::play" + k, "served");
    }

    laptop.until("cd; rm -f asking; ls", "asked");
    assertThat(laptop.run("cat ~/answers").lines()).isNotEmpty().containsOnly("served");
    assertThreeManagers();
    assertThat(reaches(3, 2377)).as("a new machine gets the firewall").isFalse();
    assertThat(machine(1).run("cat /etc/docker/daemon.json")).doesNotContain("max-size");
    assertThat(machine(3).run("cat /etc/docker/daemon.json")).contains("max-size");
    onAll("docker node ls; systemctl is-active waggle-backup.timer");
    assertThat(laptop.run("stat -c %a " + KEYS)).isEqualTo("600\n600");
    assertThat(succeeds("-e autolock=true")).doesNotContainPattern("changed=[1-9]");
    machine(1).run("docker stack rm shop https");
  }

  @Test
  @Order(10)
  void a_named_address_may_use_the_ports() {
    assertThat(fails("-e firewall=office")).contains("Use firewall=on, off, or addresses");
    assertThat(reaches(2, 2377)).isFalse();

    succeeds("-e firewall=" + NET + ".254");

    assertThat(reaches(2, 2377)).isTrue();
  }

  @Test
  @Order(11)
  void no_upgrade_begins_while_a_manager_is_off() {
    pack(97);
    machines("poweroff 1");
    machine(2).until("docker node ls", "Down");

    assertThat(fails("")).contains("UNREACHABLE");
    assertThat(fails("--limit play2,play3")).contains("would cost the quorum");

    assertThat(machine(2).run("dpkg-query -W waggle")).endsWith(Shell.version());
  }

  @Test
  @Order(12)
  void a_wiped_first_machine_makes_no_second_swarm() {
    machines("replace 1");

    assertThat(fails("--limit play1")).contains("No swarm is created");
  }

  @Test
  @Order(13)
  void it_joins_and_the_upgrade_stops_at_a_machine_that_does_not_come_back() {
    machine(2)
        .run(
            """
            echo WAGGLE_JAVA_OPTS=-XX:+NoSuchOption >/root/broken
            mkdir -p /etc/systemd/system/waggle.service.d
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
  @Order(14)
  void the_next_run_finishes_the_upgrade_and_unlocks_each_manager() {
    machine(2).run("rm /root/broken");

    succeeds("");

    assertThat(versions()).isEqualTo("97 97 97");
    assertThreeManagers();
  }

  @Test
  @Order(15)
  void a_sudo_user_adds_a_worker() {
    machines("up 4");
    laptop.run("printf '[workers]\\nplay4 advertise=eth0\\n' >>~/inventory");

    succeeds("-u admin -e firewall=off");

    onAll("test ! -e /etc/waggle-firewall.nft; ! nft list table inet waggle_ports");
    assertThat(laptop.run("docker -H ssh://admin@play3 node ls -f role=worker"))
        .containsPattern("play4 +Ready");
  }

  @Test
  @Order(16)
  void a_listed_worker_gets_no_keys_whatever_role_it_has() {
    laptop.run("cd; printf '[workers]\\nplay3\\n' >more");

    assertThat(fails("-i more")).contains("is listed as a worker");
  }

  @Test
  @Order(17)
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

  private void loadImages(int number) {
    laptop.run("ssh root@play%d docker -H unix:///var/run/docker.sock load <~/images.tar", number);
  }

  /** From the laptop, which is no machine of the swarm. */
  private boolean reaches(int number, int port) {
    return laptop.attempt("timeout 5 bash -c ': </dev/tcp/play%d/%d'", number, port).status() == 0;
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
