package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example alerts, with the rules' real delays. So its faults run side by side. */
class AlertsExampleIT {
  private static final String SETUP = ExampleSwarm.EXAMPLES + "/alerts/setup ";
  private static final String NETWORK = "10.55.74";
  private static final String WEBHOOK = "http://" + NETWORK + ".254/cgi-bin/hook";
  private static final String QUERY = "curl -sG 127.0.0.1:19090/api/v1/query --data-urlencode ";
  private static final String FAULTS =
      """
      create='docker service create -d --no-resolve-image'
      job() { $create --mode replicated-job -l 'dev.waggle.cron=* * * * *' --name "$@"; }
      $create --name crashing busybox false
      job failing busybox false
      job unstartable busybox /missing
      job unplaceable --constraint node.hostname==gone busybox true
      $create --name https_certs --network metrics busybox sh -c "
        echo 'https_name_failing{name=\\"shop.test\\",reason=\\"no address\\"} 1' >metrics
        printf 'HTTP/1.0 200 OK\\r\\nContent-Type: text/plain\\r\\n\\r\\n' >head
        exec nc -ll -p 9100 -e sh -c 'grep -qx .; cat head metrics'"
      """;

  private static final String SHOP =
      """
      mkdir -p /srv/shop; cd /srv/shop; cp -r %s/backup .
      printf 'RESTIC_REPOSITORY=rest:http://%s/shop\\nRESTIC_PASSWORD=word\\n' >backup.env
      cat >compose.yaml <<END
      services:
        web: {image: busybox, command: sleep 1d, init: true}
        report:
          image: busybox
          command: "true"
          deploy: {mode: replicated-job, labels: {dev.waggle.cron: "* * * * *"}}
        backup:
          extends: {file: backup/compose.yaml, service: files}
          build: {args: {SQLITE: ""}}
          volumes: ["uploads:/data"]
          deploy:
            placement: {constraints: [node.hostname == alrt1]}
            labels: {dev.waggle.cron: "@yearly", dev.waggle.cron.verify: "* * * * *"}
      volumes: {uploads: {}}
      secrets: {backup: {file: backup.env}}
      END
      waggle stack deploy --resolve-image never
      waggle stack run --rm --entrypoint sh backup -c 'head -c 1000000 /dev/urandom >/data/photo'
      waggle stack run --rm backup now
      """;

  @TempDir static Path received;
  @AutoClose static ExampleSwarm example;
  @AutoClose static Webhook webhook;

  @BeforeAll
  static void start() throws IOException {
    example = ExampleSwarm.of("alrt", NETWORK, 2, 1);
    example.load(
        example.swarm().machines(),
        "prom/prometheus:v3.13.5",
        "prom/alertmanager:v0.33.1",
        "haproxy:3.2.27-alpine");
    example.load(List.of(1), "postgres:18.7-alpine", "restic/restic:0.19.1", "rest-server:local");
    webhook = Webhook.start(example.hosts(), received);
  }

  @Test
  void faults_reach_the_webhook_though_the_leader_and_then_the_quorum_are_lost() throws Exception {
    example.node(3).run("docker swarm leave");
    example.node(1).run("docker node rm --force alrt3");
    setUpKeepsWhatWorks(example.node(1));
    example.node(3).run(example.node(1).run("docker swarm join-token manager | grep -e --token"));
    example.node(1).await(QUERY + "'query=up == 1'", "alrt1", "alrt2", "alrt3");
    // None is even pending, but a busy machine has slow commits.
    String alerts = "ALERTS{severity!='none',alertname!~'WaggleSlowCommits|.*DiskLow'}";
    example.node(1).await(QUERY + "\"query=ALERTS unless on () " + alerts + '"', "Heartbeat");

    damageASnapshotAndForgetAJob(example.node(1));
    example.node(1).run(FAULTS);
    int leader = example.swarm().leader();
    example.hosts().powerOff(leader);
    String lost = "alrt" + leader + " does not answer. Start that machine";
    awaitMessages(
        lost,
        "loses its quorum if one more manager fails",
        "Tasks of crashing fail again and again. See waggle explain crashing",
        "waggle explain failing says why",
        "waggle explain unstartable says why",
        "waggle explain unplaceable says why",
        "The backup of shop_backup has failed its verification",
        "The last success of shop_report is too old",
        "HTTPS for shop.test has a problem. Reason: no address");
    assertThat(messages()).containsOnlyOnce(lost).doesNotContain("not Ready", "alerts_");

    int second = example.swarm().allBut(leader).getFirst();
    example.hosts().powerOff(second);
    String noLeader = "has no leader. Tasks keep running";
    awaitMessages(noLeader, "alrt" + second + " does not answer");
    assertThat(messages())
        .containsOnlyOnce(noLeader)
        .doesNotContain("Resolved: waggle loses", "Resolved: The last run", "Alerts work");
  }

  private static void setUpKeepsWhatWorks(Terminal node) throws IOException {
    node.run("FORMAT=slack HEARTBEAT=%1$s?heartbeat %2$s %1$s?people".formatted(WEBHOOK, SETUP));
    assertThat(messages()).containsOnlyOnce("Alerts will arrive here");
    assertThat(received.resolve("heartbeat")).isNotEmptyFile();

    assertThat(node.run(1, SETUP + WEBHOOK + "-wrong"))
        .contains("status code 404", "earlier settings are back")
        .doesNotContain(WEBHOOK);
    assertThat(node.run(SETUP)).contains("was delivered").doesNotContain("~ secret");
    assertThat(node.run("waggle stack export alerts; docker service logs alerts_alertmanager"))
        .doesNotContain(WEBHOOK);
  }

  private static void damageASnapshotAndForgetAJob(Terminal node) {
    example.startBucket("-v /srv/bucket:/data");
    node.run(SHOP.formatted(ExampleSwarm.EXAMPLES, example.bucket()));
    node.await("waggle explain shop_backup", "last verified");
    assertThat(node.run("cd /srv/shop; waggle stack stop; waggle stack start web backup"))
        .contains("report stays stopped");

    node.run(
        "pack=$(ls -S /srv/bucket/shop/data/*/* | head -1); echo rot | dd of=$pack bs=1 seek=999 conv=notrunc");
    node.await("waggle explain shop_backup", "The last verification failed");
    assertThat(node.run(1, "waggle stack run --stack shop --rm backup verify"))
        .contains("ciphertext verification failed");
  }

  private static void awaitMessages(String... texts) {
    FaultSwarm.eventually("the alerts")
        .atMost(Duration.ofMinutes(15))
        .untilAsserted(() -> assertThat(messages()).contains(texts));
  }

  private static String messages() throws IOException {
    return Files.readString(received.resolve("people"));
  }
}
