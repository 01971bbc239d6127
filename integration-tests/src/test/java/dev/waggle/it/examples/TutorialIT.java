package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows {@code docs/guides/tutorial.md}: its files, its commands, and each line of their output.
 * The machines have the page's names and addresses. Each command gets a new shell.
 */
@Timeout(5400)
class TutorialIT {
  private static final List<Integer> ALL = List.of(1, 2, 3);

  /** Commands that cannot run here. ArchiveIT unpacks the client, and PlaybookIT installs. */
  private static final List<String> NOT_RUN =
      List.of("tar -xf waggle-client", "cp waggle_", "ansible-playbook", "ssh-keygen", "while ");

  /** Commands that change nothing. A reader repeats them until the swarm has caught up. */
  private static final String LOOKS =
      "curl (?!-d).*|(docker|waggle) \\w+ (ls|ps).*|.*( list|--nodes|pg-check)";

  /** There is no registry, no terminal that could answer, and no provider. */
  private static final Map<String, String> HERE =
      Map.of(
          "stack deploy", "stack deploy --resolve-image never",
          "volume recover", "volume recover --yes",
          "volume rm", "volume rm --yes",
          "ssh://root@203.0.113.1", "$DOCKER_HOST",
          "s3:https://s3.example.com/bucket", "rest:http://203.0.113.1:8000",
          "https://hooks.example.com/x", "http://203.0.113.254/cgi-bin/hook?alerts");

  private static final String SHELL =
      """
      export ACME=https://203.0.113.254:14000/dir ACME_CA_FILE=~/ca/api.crt DOCKER_CONFIG=~/docker
      export SUDO_USER=anna
      curl() { command curl -fsS -m 20 --noproxy '*' --cacert ~/ca/root.crt --connect-to ::203.0.113.%d: "$@"; }
      if [ -d ~/shop ]; then . ~/waggle/env; cd ~/shop; elif [ -f ~/waggle/env ]; then . ~/waggle/env; fi
      """;

  @TempDir private static Path home;
  final Hosts hosts = Swarms.hosts(prefix(), "203.0.113");
  final WaggleSwarm nodes = Swarms.ofWaggle(hosts);
  @AutoClose private final ExampleSwarm example = new ExampleSwarm(FaultSwarm.kept(nodes, 3));
  @AutoClose private Pebble ca;
  @AutoClose private NameServer zone;
  @AutoClose private Webhook webhook;

  /** The machine that takes the commands. */
  private int desk = 1;

  @Test
  void the_page_works_as_it_is_written() throws IOException {
    Hosts.require("micromamba", "mmdebstrap", "curl", "openssl", "wg", "knotd");
    hosts.up(ALL.size());
    ca = Pebble.start(hosts, home.resolve("ca"), Duration.ofDays(90));
    ca.pointOnlyForTheCa("shop.example.com", 1);
    zone = NameServer.start(hosts, home); // answers the CA's query for an AAAA record
    webhook = Webhook.start(hosts, home);
    type("mkdir -p ~/waggle/share/waggle; cp -rL ../examples ~/waggle/share/waggle");

    follow(Tutorial.chapters());
  }

  String prefix() {
    return "host";
  }

  void follow(List<String> chapters) throws IOException {
    for (String chapter : chapters) {
      for (Tutorial.Step step : Tutorial.steps(chapter)) {
        take(step);
      }
      System.out.println("passed: " + chapter.lines().findFirst().orElseThrow());
    }
  }

  private void take(Tutorial.Step step) throws IOException {
    if (step instanceof Tutorial.File file) {
      save(file);
    } else if (step instanceof Tutorial.ByHand byHand) {
      act(byHand.words());
    } else if (step instanceof Tutorial.Typed typed) {
      run(typed);
    }
  }

  /** The page adds to files, but only quotes the example's. */
  private void save(Tutorial.File file) throws IOException {
    Path path = home.resolve("shop").resolve(here(file.name())).normalize();
    if (file.name().endsWith(".yaml")) {
      assertThat(path).content().contains(file.text());
    } else if (!file.name().equals("~/.ssh/config")) {
      Files.writeString(path, here(file.text()), CREATE, APPEND);
    }
  }

  private void run(Tutorial.Typed typed) throws IOException {
    String line = typed.line();
    if (line.startsWith("ansible-playbook")) {
      install(line.contains("203.0.113.3") ? ALL : List.of(1));
    }
    if (NOT_RUN.stream().anyMatch(line::startsWith)) {
      return;
    }
    if (line.matches(LOOKS)) {
      eventually(line)
          .pollInSameThread()
          .pollInterval(Duration.ofSeconds(3))
          .untilAsserted(() -> check(typed));
    } else {
      check(typed);
    }
  }

  private void check(Tutorial.Typed typed) {
    String output = type(typed.line());
    assertThat(typed.missingIn(output)).as("$ %s%n%s%n", typed.line(), output).isEmpty();
  }

  private void act(String words) throws IOException {
    switch (words) {
      case "change the heading" -> type("sed -i 's/The shop is open/Fresh honey/' site/index.html");
      case "create a bucket" -> {
        example.load(List.of(1), "restic/restic:0.19.1", "rest-server:local");
        example.startBucket("");
      }
      case "create a webhook" -> loadAlerts(1);
      case "switch off `host3`" -> switchOff(3);
      case "switch off `host2`" -> switchOff(2);
      case "switch `host3` on again" -> {
        nodes.powerOn(3);
        example.swarm().awaitHealthy();
      }
      case "install a fresh Debian on `host2`" -> {
        example.empty(2, 1);
        hosts.powerOn(2);
        example.load(List.of(1), "postgres:18-trixie");
      }
      case "switch off the primary's machine" -> switchOff(example.primary(ALL));
      default -> throw new AssertionError("the test cannot " + words);
    }
  }

  /** Stands in for the playbook. */
  private void install(List<Integer> machines) {
    List<Integer> fresh = machines.stream().filter(h -> !Files.exists(nodes.socket(h))).toList();
    fresh.forEach(nodes::launch);
    example.load(fresh, "traefik:v3.7.20", "goacme/lego:v4.35.2", "haproxy:3.2.27-alpine");
    example.load(fresh, "postgres:18.7-alpine");
    for (int host : fresh) {
      nodes.awaitAnswer(host);
      if (host == 1) {
        example.load(fresh, "python:3.14-alpine");
        type("docker swarm init --advertise-addr 203.0.113.1 >/dev/null");
      } else {
        loadAlerts(host);
        example.swarm().join(host, 1);
      }
    }
    if (machines.equals(ALL)) {
      example.swarm().awaitHealthy();
    }
  }

  private void loadAlerts(int host) {
    example.load(List.of(host), "prom/prometheus:v3.13.5", "prom/alertmanager:v0.33.1");
  }

  private void switchOff(int host) {
    hosts.powerOff(host);
    hosts.wipe(host);
    desk = host == 1 ? 2 : 1;
    eventually("it is Down").until(() -> example.swarm().stateOf(host, desk).equals("down"));
  }

  String type(String line) {
    return example.node(desk).run(here(SHELL.formatted(desk) + line));
  }

  private static String here(String text) {
    String result = text.replace("~/", home + "/");
    for (Map.Entry<String, String> change : HERE.entrySet()) {
      result = result.replace(change.getKey(), change.getValue());
    }
    return result;
  }
}
