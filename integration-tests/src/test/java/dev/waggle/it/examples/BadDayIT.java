package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every verb in every bad state, behind real Traefik. It expects no single answer: it looks at the
 * swarm before and after each command, and checks the rules that all of them keep.
 */
class BadDayIT {
  /** A stack keeps its variables, so this names the defaults, as a job that may go back to them. */
  private static final String ENV =
      "export COMPOSE_FILE=src/test/resources/examples/bad-day.yaml COMPOSE_PROJECT_NAME=shop CI=1 DATA=rows STATUS='200 OK'; ";

  private static final String DEPLOY =
      " waggle stack deploy --yes --resolve-image never --timeout 3m";
  private static final String ASK_DB =
      " worker sh -c 'for i in 1 2 3 4 5 6 7 8; do timeout 2 wget -qO- http://db:5432/owner; done; true'";
  private static final int GOES = 3;

  @AutoClose private static ExampleSwarm example;
  @AutoClose private static Pebble ca;
  private static Terminal user;
  private static int releases;

  private enum Verb {
    GOOD_RELEASE("RELEASE=%s" + DEPLOY),
    BAD_RELEASE("RELEASE=%s STATUS='500 No'" + DEPLOY + " --no-rollback-on-failure"),
    ROLLBACK("waggle stack rollback --yes --timeout 3m"),
    RELEASE_ON_OLD_DATA("RELEASE=%s DATA=old-rows" + DEPLOY),
    RELEASE_ON_NEW_DATA("RELEASE=%s DATA=new-rows" + DEPLOY),
    STOP("waggle stack stop web"),
    START("waggle stack start --timeout 3m"),
    RESTART("waggle stack restart --timeout 3m web"),
    RUN("waggle stack run --rm" + ASK_DB);

    private final String line;

    Verb(String line) {
      this.line = line;
    }
  }

  /** In this order, because a reset needs the machine that is off. */
  private enum State {
    ANOTHER_SERVICE_CRASHES("shop_worker"),
    ANOTHER_SERVICE_STOPPED,
    MAINTENANCE,
    BESIDE_A_COPY,
    MACHINE_DRAINED("shop_members", "shop_cache"),
    MACHINE_OFF("shop_members", "shop_cache"),
    AFTER_A_RESET;

    private final List<String> troubled;

    State(String... troubled) {
      this.troubled = List.of(troubled);
    }
  }

  /**
   * What a visitor and an operator see.
   *
   * @param bystanders the tasks of the services that no verb is about
   */
  private record Seen(int status, String page, String webReplicas, String bystanders, String data) {
    static Seen now() {
      String visit =
          user.run(
              "curl -sk -m 20 --noproxy '*' -w '\\n%{http_code}' --connect-to ::127.0.0.1: https://shop.test/ || true");
      int end = visit.length() - 3;
      return new Seen(
          Integer.parseInt(visit.substring(end)),
          visit.substring(0, end).strip(),
          user.run("docker service inspect -f '{{.Spec.Mode.Replicated.Replicas}}' shop_web"),
          user.run("docker service ps -q -f desired-state=running shop_db shop_members | sort"),
          user.run(
              "docker service inspect -f '{{(index .Spec.TaskTemplate.ContainerSpec.Mounts 0).Source}}' shop_db"));
    }

    boolean isServed() {
      return status == 200;
    }
  }

  @BeforeAll
  static void setUp(@TempDir Path directory) throws IOException {
    Hosts.require("openssl", "dnsmasq", "wg");
    example = ExampleSwarm.of("day", "10.55.83", 1, 2);
    example.loadHttps();
    ca = Pebble.start(example.hosts(), directory, Duration.ofDays(1));
    user = example.node(1);
    user.run(ca.setup("me@shop.test"));
    user.run("docker node update --label-add goes=true --label-add cache=true " + name(GOES));
    user.run("docker network create -d overlay inside");
    user.run(ENV + "DATA=old-rows" + DEPLOY);
    user.run(ENV + DEPLOY + " --use-data shop_old-rows");
  }

  private static String name(int host) {
    return example.hosts().name(host);
  }

  @ParameterizedTest
  @EnumSource
  void every_verb_keeps_the_rules(State state) {
    SoftAssertions rules = new SoftAssertions();
    enter(state);
    try {
      String lastGood = "";
      for (Verb verb : Verb.values()) {
        if (state == State.ANOTHER_SERVICE_STOPPED) {
          user.run(ENV + "waggle stack stop worker"); // a start starts it again
        }
        Seen before = Seen.now();
        String said = user.run(ENV + verb.line.formatted(++releases) + " && echo 0 || echo $?");
        Seen after = Seen.now();
        check(rules, state, verb, before, said, after);

        lastGood = verb == Verb.GOOD_RELEASE ? "release " + releases : lastGood;
        if (verb == Verb.ROLLBACK && state != State.AFTER_A_RESET) {
          rules
              .assertThat(after.page())
              .as("a rollback finds the good release")
              .isEqualTo(lastGood);
        }
      }
    } finally {
      leave(state);
    }
    rules.assertAll();
  }

  private static void check(
      SoftAssertions rules, State state, Verb verb, Seen before, String said, Seen after) {
    int exit = Integer.parseInt(said.substring(said.lastIndexOf('\n') + 1));
    String scene =
        "%s in %s, from %s to %s:%n%s%n"
            .formatted(verb, state, before, after, said)
            .replace("%", "%%");
    boolean needsConsent =
        verb == Verb.RELEASE_ON_OLD_DATA
            || verb == Verb.RELEASE_ON_NEW_DATA
            || (state == State.AFTER_A_RESET && verb != Verb.STOP && verb != Verb.RUN);
    boolean isWorse = verb != Verb.STOP && before.isServed() && !after.isServed();

    rules
        .assertThat(exit)
        .as(scene + "it is red exactly if it has made things worse, and it ends by itself")
        .isEqualTo(needsConsent ? 1 : isWorse ? 3 : 0);
    if (exit == 0 && verb != Verb.STOP && verb != Verb.RUN) {
      for (String service : state.troubled) {
        rules
            .assertThat(said)
            .as(scene + "it names trouble elsewhere")
            .contains("warning: " + service);
      }
      if (!after.webReplicas().equals("0")) {
        rules.assertThat(said).as(scene + "it asks the site").contains("https://shop.test");
      }
    }
    rules
        .assertThat(after.bystanders())
        .as(scene + "it leaves the rest alone")
        .isEqualTo(before.bystanders());
    rules.assertThat(after.data()).as(scene + "old data stays unused").isEqualTo("shop_rows");
    if (state == State.AFTER_A_RESET) {
      rules.assertThat(after.webReplicas()).as(scene + "empty data stays unused").isEqualTo("0");
    }
    if (state == State.ANOTHER_SERVICE_STOPPED
        && (verb == Verb.GOOD_RELEASE || verb == Verb.ROLLBACK)) {
      rules.assertThat(said).as(scene + "it starts nothing").contains("shop_worker stays stopped");
    }
    if (state == State.ANOTHER_SERVICE_STOPPED && verb != Verb.START) {
      rules
          .assertThat(
              user.run(
                  "docker service inspect -f '{{.Spec.Mode.Replicated.Replicas}}' shop_worker"))
          .as(scene + "what was stopped stays so")
          .isEqualTo("0");
    }
    if (verb == Verb.RUN) {
      rules
          .assertThat(owners(said))
          .as(scene + "a run finds its own stack's db, unless that is stopped")
          .isEqualTo(state == State.AFTER_A_RESET ? List.of() : List.of("shop"));
    }
    if (state == State.BESIDE_A_COPY) {
      rules
          .assertThat(
              owners(user.run(ENV + "COMPOSE_PROJECT_NAME=copy waggle stack run --rm" + ASK_DB)))
          .as(scene + "the copy reaches no task of the original")
          .containsExactly("copy");
    }
  }

  private static List<String> owners(String answers) {
    return answers.lines().filter(List.of("shop", "copy")::contains).distinct().toList();
  }

  private static void enter(State state) {
    switch (state) {
      case ANOTHER_SERVICE_CRASHES -> {
        user.run(ENV + "waggle stack exec db touch /data/broken");
        user.await(ENV + "waggle stack ps", "keeps failing");
      }
      case ANOTHER_SERVICE_STOPPED -> {}
      case MAINTENANCE -> user.run(ENV + "waggle stack exec db touch /data/maintenance");
      case BESIDE_A_COPY ->
          user.run(
              ENV + "COMPOSE_PROJECT_NAME=copy" + DEPLOY + " --only db,worker --share-secrets");
      case MACHINE_DRAINED -> {
        user.run("docker node update --availability drain " + name(GOES));
        awaitMembers("2/3");
      }
      case MACHINE_OFF -> {
        example.hosts().powerOff(GOES);
        user.await("docker node inspect -f '{{.Status.State}}' " + name(GOES), "down");
      }
      case AFTER_A_RESET -> {
        user.run("docker node update --label-add cache=true " + name(2));
        user.run("waggle volume reset --yes shop_cache");
      }
    }
  }

  private static void leave(State state) {
    switch (state) {
      case ANOTHER_SERVICE_CRASHES -> user.run(ENV + "waggle stack exec db rm /data/broken");
      case ANOTHER_SERVICE_STOPPED -> user.run(ENV + "waggle stack start worker");
      case MAINTENANCE -> user.run(ENV + "waggle stack exec db rm /data/maintenance");
      case BESIDE_A_COPY -> user.run("docker stack rm copy");
      case MACHINE_DRAINED -> {
        user.run("docker node update --availability active " + name(GOES));
        awaitMembers("3/3");
      }
      case MACHINE_OFF -> {}
      case AFTER_A_RESET -> user.run(ENV + "waggle stack start db web");
    }
    eventually("the site after " + state.name().toLowerCase(Locale.ROOT))
        .until(() -> Seen.now().isServed());
  }

  private static void awaitMembers(String replicas) {
    user.await("docker service ls -f name=shop_members", replicas);
  }
}
