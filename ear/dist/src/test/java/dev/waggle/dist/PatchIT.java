package dev.waggle.dist;

import static dev.waggle.dist.Shell.HERE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * The playbook's {@code patch=true} with real apt, and the rig's stand-in for a reboot. With {@code
 * -Dwaggle.keep=true} the machines stay, and the next such run goes on with them.
 */
class PatchIT extends Scenes {
  private static final String TOOLS = Shell.ROOT.resolve("integration-tests/tools").toString();
  private static final boolean KEEP = Boolean.getBoolean("waggle.keep");
  private static final String NET = "10.79.3";
  private static final String PATCH = "-e patch=true";
  private static final String CLIENT =
      "cd; PATH=~/tree/usr/share/waggle/bin:$PATH; export DOCKER_HOST=ssh://root@turn1; ";
  private static final String CURL = "curl -fs -m 4 --cacert ~/ca/root.crt";
  private static final String PLAYBOOK =
      "ansible-playbook -u root -i inventory -e package=waggle.deb '%s/examples/ansible/waggle.yml' "
          .formatted(Shell.ROOT);
  private static final String SLEEPER =
      "docker service create --no-resolve-image --init --entrypoint sleep --name %s %s python:3.14-alpine 1d";

  private final Shell rig =
      HERE.then("env", "MACHINES_PREFIX=turn", "MACHINES_NET=" + NET)
          .then("MACHINES_SUITE=" + System.getProperty("waggle.dist.suite", "bookworm"));
  private final Shell laptop = rig.then(TOOLS + "/machines", "laptop");

  @BeforeAll
  void boot() {
    if (KEEP && laptop.attempt("test -e ~/images.tar").status() == 0) {
      return;
    }
    rig.run("'%1$s/machines' down; '%1$s/machines' up; '%1$s/machines' name shop.test 1", TOOLS);
    laptop.run(
        "cd; cp '%s' waggle.deb; dpkg-deb -R waggle.deb tree; echo turn1 >inventory",
        Shell.built("waggle_%s_" + Shell.ARCH + ".deb"));
    // Not on the laptop, which has no way out.
    HERE.run(
        """
        cd '%s'; home='%s'
        .ci/unpack-debian "$home/ca" forky pebble
        sed -n 's/${TRAEFIK_IMAGE:-//; s/^ *image: \\([^ }]*\\).*/\\1/p; s/^FROM \\([a-z]\\)/\\1/p; s/^ARG POSTGRES=//p' examples/{https,postgres}/compose.yaml \\
          examples/{postgres,shop/site}/Dockerfile | sort -u | xargs integration-tests/tools/stand-in >"$home/images.tar"
        """,
        Shell.ROOT, laptop.run("echo ~"));
    for (int k = 1; k <= 3; k++) {
      laptop.run("scp '%s/offer-upgrade' root@turn%d:", TOOLS, k);
      // No class archive, which saves minutes.
      machine(k)
          .run(
              """
              printf '%s\\n' [Service] 'ExecStart=sleep infinity' [Install] WantedBy=multi-user.target \\
                >/etc/systemd/system/waggle-prepare.service
              systemctl -q enable --now waggle-prepare
              """);
    }
  }

  @AfterAll
  void powerOff() {
    if (!KEEP) {
      rig.run("'%s/machines' down", TOOLS);
    }
  }

  @Test
  @Order(1)
  void one_server_needs_consent() {
    play("-e autolock=true", true);
    loadImages(1);
    String data = "--label dev.waggle.volumes=pinned --mount src=notes,dst=/data";
    machine(1).run(SLEEPER, "notes", data);
    machine(1).run("docker exec $(docker ps -qf name=notes) sh -c 'echo kept >/data/note'");
    offer(1, "zlib1g");

    assertThat(play("-e patch=ture", false)).contains("Use patch=true");
    assertThat(play(PATCH, false))
        .contains("upgrade: zlib1g", "turn1: notes stops: volume notes is pinned", "downtime=true");

    assertThat(machine(1).run("dpkg-query -W zlib1g")).doesNotEndWith("+1");
    assertThat(machine(1).run("docker service ps -q notes")).hasLineCount(1);
  }

  @Test
  @Order(2)
  void with_consent_it_is_rebooted_and_unlocked_and_has_its_data() {
    String boot = bootOf(1);
    laptop.run(
        """
        cd; sed -i 's/^Version: .*/Version: 97/' tree/DEBIAN/control
        sed -i 's,/usr/bin/waggle prepare,true,' tree/DEBIAN/postinst
        dpkg-deb -Znone -b tree waggle.deb
        """);

    play(PATCH + " -e downtime=true", true);

    assertThat(bootOf(1)).isNotEqualTo(boot);
    assertThat(machine(1).run("dpkg-query -W waggle")).endsWith("97");
    assertThat(machine(1).run("dpkg-query -W zlib1g")).endsWith("+1");
    assertThat(machine(1).run("docker exec $(docker ps -qf name=notes) cat /data/note"))
        .isEqualTo("kept");
    assertThat(availabilities()).containsExactly("active");
    machine(1).run("docker service rm notes");
  }

  @Test
  @Order(3)
  void one_of_two_managers_is_not_rebooted() {
    laptop.run("seq -f turn%g 2 >~/inventory");
    machine(2).run("touch /run/reboot-required");

    assertThat(play(PATCH + " -e downtime=true", false)).contains("would cost the quorum");

    machine(2).run("rm /run/reboot-required");
  }

  @Test
  @Order(4)
  void data_without_a_pin_is_not_left_behind() {
    laptop.run("seq -f turn%g 3 >~/inventory");
    machine(1).run(SLEEPER, "loose", "--constraint node.hostname==turn1 --mount src=lo,dst=/data");
    loadImages(2);
    machine(1).run("docker service update -q --constraint-rm node.hostname==turn1 loose");
    machine(1).run("touch /run/reboot-required");

    assertThat(play(PATCH + " -e downtime=true", false))
        .contains("A drain of turn1 would start loose on another node without its data");

    machine(1).run("docker service rm loose; rm /run/reboot-required");
  }

  @Test
  @Order(5)
  void the_replicated_shop_opens() {
    loadImages(3);
    laptop.run(
        """
        cd; mkdir -p ca/names; echo '%2$s.1 shop.test' >ca/names/shop
        setsid -f '%1$s/pebble' ca %2$s.254 >ca/log 2>&1
        """,
        TOOLS, NET);
    laptop.until("ls ~/ca", "root.crt");

    laptop.run(
        CLIENT
            + """
            ACME=https://%s.254:14000/dir ACME_CA_FILE=ca/api.crt tree/usr/share/waggle/examples/https/setup me@shop.test
            cp -rLT tree/usr/share/waggle/examples/shop shop; cd shop; touch backup.env
            printf '%%s\\n' SITE=shop.test DB_PASSWORD=secret COMPOSE_FILE=compose.replicated.yaml PULL_BASE=false >.env
            waggle stack deploy --yes --resolve-image never
            """,
        NET);

    laptop.until(CURL + " https://shop.test/health", "ok");
  }

  @Test
  @Order(6)
  void three_machines_get_a_new_engine_and_reboot_and_no_order_is_lost() {
    machine(1).run(SLEEPER, "broken", "-d --constraint node.labels.none==true");
    machine(1).run("docker node update --availability pause turn2");
    List<String> boots = boots();
    for (int k = 1; k <= 3; k++) {
      offer(k, "docker.io", "nftables");
    }
    machine(3).run("echo '# mine' >>/etc/nftables.conf");
    // As unattended-upgrades does. The lock is taken when this machine is drained.
    machine(1)
        .run(
            """
            systemd-run -q sh -c 'until docker -H unix:///var/lib/waggle/waggle.sock node ls | grep -q Drain; do sleep 1; done
              python3 -c "import fcntl, time; f = open(\\"/var/lib/dpkg/lock-frontend\\", \\"w\\"); fcntl.lockf(f, fcntl.LOCK_EX); time.sleep(45)"'
            """);
    beginToOrder();

    assertThat(play(PATCH, true)).contains("broken: ").doesNotContain(" stops: ");

    assertNoOrderIsLost();
    assertThat(boots()).doesNotContainAnyElementsOf(boots);
    assertThat(availabilities()).containsExactly("active", "pause", "active");
    assertThat(machine(3).run("dpkg-query -W docker.io")).endsWith("+1");
    assertThat(machine(3).run("tail -n 1 /etc/nftables.conf")).isEqualTo("# mine");
    assertThat(machine(2).run("docker ps")).contains("shop_pg.", "https_proxy.");
  }

  @Test
  @Order(7)
  void an_interrupted_run_is_repeated() {
    offer(1, "hostname");
    machine(2).run("POSTINST='touch /root/installing; sleep 20' /root/offer-upgrade zlib1g");
    offer(3, "hostname");
    List<String> boots = boots();
    beginToOrder();
    laptop.run(
        "cd; setsid -f sh -c 'echo $$ >pid; exec \"$@\"' - %s >>plays 2>&1",
        PLAYBOOK + PATCH + " --limit turn2,turn3");
    machine(2).until("ls /root", "installing");
    laptop.run(
        "cd; kill -9 -- -$(cat pid); for s in .ansible/cp/*; do ssh -O exit -S $s any || true; done");
    assertThat(availabilities()).containsExactly("active", "drain", "active");

    play(PATCH, true);

    assertNoOrderIsLost();
    assertThat(availabilities()).containsExactly("active", "pause", "active");
    assertThat(boots()).as("only zlib is in use").containsOnlyOnce(boots.get(0), boots.get(2));
    assertThat(bootOf(2)).isNotEqualTo(boots.get(1));
    laptop.run(CLIENT + "docker stack rm shop https; docker service rm broken");
  }

  @Test
  @Order(8)
  void a_failed_upgrade_gives_the_node_its_tasks_back() {
    machine(1).run("POSTINST='test -e /root/mended' /root/offer-upgrade hostname");

    assertThat(play(PATCH, false)).contains("hostname (--configure)", "has its tasks back");

    assertThat(availabilities()).containsExactly("active", "pause", "active");
    machine(1).run("touch /root/mended");
  }

  @Test
  @Order(9)
  void what_does_not_come_back_stops_each_run() {
    machine(1).run("mkdir /run/fragile; touch /run/reboot-required");
    String bind = "--mount type=bind,src=/run/fragile,dst=/data";
    machine(1).run(SLEEPER, "fragile", "--constraint node.hostname==turn1 " + bind);
    machine(3).run("docker node update --availability drain turn3; touch /run/reboot-required");
    String boot = bootOf(3);

    for (int run = 1; run <= 2; run++) {
      assertThat(play(PATCH + " -e downtime=true -e patch_timeout=60", false))
          .contains("fragile: ", "This was well before");
    }

    assertThat(bootOf(3)).isEqualTo(boot);
  }

  @Test
  @Order(10)
  void once_that_is_mended_it_goes_on_and_a_drained_node_stays_drained() {
    machine(1).run("mkdir /run/fragile");
    List<String> boots = boots();

    play(PATCH, true);

    assertThat(boots()).startsWith(boots.get(0), boots.get(1)).doesNotContain(boots.get(2));
    assertThat(availabilities()).containsExactly("active", "pause", "drain");
    assertThat(machine(1).run("dpkg --audit; docker node inspect $(docker node ls -q)"))
        .startsWith("[")
        .doesNotContain("waggle-ansible");
  }

  /** The rig keeps its kernel, as a boot loader with a fixed default does. */
  @Test
  @Order(11)
  void a_new_kernel_gets_one_reboot_and_must_then_run() {
    machine(3).run("cd /boot; touch vmlinuz-$(uname -r) vmlinuz-$(uname -r | sed 's/^[0-9]*/99/')");
    String before = bootOf(3);
    String third = PATCH + " --limit turn3";

    assertThat(play(third, false)).contains("is newer than the boot", "has booted an older one");
    String after = bootOf(3);
    assertThat(after).isNotEqualTo(before);

    assertThat(play(third, false)).contains("has booted an older one");
    assertThat(bootOf(3)).isEqualTo(after);
    machine(3).run("rm /boot/vmlinuz-99*");
  }

  @Test
  @Order(12)
  void what_a_run_leaves_out_is_named() {
    offer(3, "hostname");
    machine(3).run("apt-mark hold hostname");

    assertThat(play(PATCH + " --limit turn3 --tags install", false))
        .contains("no machine would be patched");
    assertThat(play(PATCH + " --limit turn3", true))
        .containsSubsequence("left out", "remove others: hostname", "not listed: turn1 turn2");
  }

  /** The customer's name has all three addresses, and curl takes the next if one is off. */
  private void beginToOrder() {
    laptop.run(
        """
        cd; rm -f ordered; touch ordering
        setsid -f bash -c 'while [ -e ordering ]; do
            item=item-$RANDOM-$RANDOM
            %s --resolve shop.test:443:%2$s.1,%2$s.2,%2$s.3 -o /dev/null -d item=$item https://shop.test/orders &&
              echo $EPOCHSECONDS $item
            sleep 0.5
          done; touch ordered' >orders 2>&1
        """,
        CURL, NET);
    laptop.until("cat ~/orders", "item-");
  }

  private void assertNoOrderIsLost() {
    laptop.until("cd; tail -n 1 orders | awk -v now=%d '$1 > now'".formatted(now()), "item-");
    laptop.until("cd; rm -f ordering; ls", "ordered");
    List<String> taken = laptop.run("cut -d ' ' -f 2 ~/orders").lines().toList();
    String stored =
        laptop.run(
            CLIENT
                + "cd shop; waggle stack exec -T pg bash -c"
                + " 'PGPASSWORD=secret psql -h db -U postgres -Atc \"select item from orders\"'");
    assertThat(stored.lines()).containsAll(taken);
    String gap =
        "awk 'NR > 1 && $1 - last > gap { gap = $1 - last } { last = $1 } END { print gap }'";
    System.out.printf("%d orders, longest gap %s s%n", taken.size(), laptop.run(gap + " ~/orders"));
  }

  private static long now() {
    return System.currentTimeMillis() / 1000;
  }

  private String play(String options, boolean succeeds) {
    Shell.Ended ended =
        laptop.attempt("cd; set -o pipefail; %s 2>&1 | tee -a plays", PLAYBOOK + options);
    assertThat(ended.status() == 0).as(ended.output()).isEqualTo(succeeds);
    return ended.output();
  }

  private void offer(int number, String... packages) {
    machine(number).run("/root/offer-upgrade " + String.join(" ", packages));
  }

  private void loadImages(int number) {
    laptop.run("ssh root@turn%d docker -H unix:///var/run/docker.sock load <~/images.tar", number);
  }

  private List<String> availabilities() {
    String names = "$(docker node ls --format {{.Hostname}} | sort)";
    return machine(1)
        .run("docker node inspect -f {{.Spec.Availability}} " + names)
        .lines()
        .toList();
  }

  private List<String> boots() {
    return IntStream.rangeClosed(1, 3).mapToObj(this::bootOf).toList();
  }

  private String bootOf(int number) {
    return machine(number).run("cat /proc/sys/kernel/random/boot_id");
  }

  private Shell machine(int number) {
    return rig.then(TOOLS + "/machines", "run", Integer.toString(number));
  }
}
