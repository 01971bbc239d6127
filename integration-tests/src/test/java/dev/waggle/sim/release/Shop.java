package dev.waggle.sim.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.sim.agent.Flaw;
import dev.waggle.sim.agent.SimRegistry;
import dev.waggle.sim.check.JobChecks;
import dev.waggle.sim.world.Dice;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A Compose file with all policies. The seed draws its settings, and each release its images. */
final class Shop {
  static final String NAME = "shop";
  static final String DB = "shop_db";
  static final String WEB = "shop_web";
  static final String WORKER = "shop_worker";
  static final String PROXY = "shop_proxy";
  static final String REPORT = "shop_report";
  static final String DEBUG = "shop_debug";
  static final List<String> SERVERS = List.of(DB, WEB, WORKER);
  static final List<String> JOBS = List.of(JobChecks.MIGRATION, REPORT);
  static final long MAX_WEB = 5;

  /** The load that one task of web is meant to carry. */
  static final long TASK_NANO_CPUS = 50_000_000;

  private static final String FILE =
      """
      services:
        db:
          image: $shop_db
          network_mode: host
          volumes: ["data:/data"]
          deploy:
            labels: {dev.waggle.volumes: pinned}
            placement: {constraints: [$shop_db_on]}
            <<: %s
        migrate:
          image: $shop_migrate
          network_mode: host
          depends_on: [db]
          deploy:
            mode: replicated-job
            placement: {constraints: [$shop_migrate_on]}
            restart_policy: {condition: on-failure, max_attempts: %d}
        web:
          image: $shop_web
          network_mode: host
          secrets: [key]
          depends_on: &migrated
            db: {condition: service_started}
            migrate: {condition: service_completed_successfully}
          deploy:
            replicas: 2
            labels:
              dev.waggle.autoscale: 2-5
              dev.waggle.autoscale.cpu: 50%%
              dev.waggle.autoscale.down-after: 30s
              dev.waggle.rebalance: auto
            resources: {reservations: {cpus: "0.1"}}
            placement: {constraints: [$shop_web_on]}
            <<: %s
        worker:
          image: $shop_worker
          network_mode: host
          secrets: [key]
          deploy:
            replicas: 3
            restart_policy: {max_attempts: %d}
            placement: {constraints: [$shop_worker_on]}
            <<: %s
        report:
          image: $shop_report
          network_mode: host
          secrets: [key]
          depends_on: *migrated
          deploy:
            mode: replicated-job
            labels: {dev.waggle.cron: "*/1 * * * *", %s}
            placement: {constraints: [$shop_report_on]}
        proxy:
          image: registry.test/shop/proxy:latest
          network_mode: host
          depends_on: [web]
          deploy: {mode: global}
        debug: {image: registry.test/debug:1, network_mode: host, profiles: [debug]}
      volumes: {data: {}}
      secrets: {key: {external: true}}
      """;

  private final Payload file;
  private final Map<String, String> variables = new TreeMap<>();
  private int builds;

  Shop(Dice dice) {
    String hung =
        dice.oneOf(
            List.of(
                "cron.overlap: skip",
                "cron.overlap: replace",
                "timeout: " + JobChecks.TIMEOUT_SECONDS + "s"));
    file =
        Payload.of(
            FILE.formatted(
                    pace(dice),
                    dice.between(0, 2),
                    pace(dice),
                    dice.between(0, 2),
                    pace(dice),
                    "dev.waggle." + hung)
                .getBytes(UTF_8));
  }

  private static String pace(Dice dice) {
    String pace =
        "order: %s, parallelism: %d"
            .formatted(dice.oneOf(List.of("start-first", "stop-first")), dice.between(1, 2));
    return "{update_config: {%1$s, failure_action: %2$s}, rollback_config: {%1$s}}"
        .formatted(pace, dice.oneOf(List.of("pause", "pause", "rollback", "rollback", "continue")));
  }

  /** Returns a new image. That of a server has a health check. */
  String build(String service, Flaw flaw) {
    return "%s/%s:%d%s%s"
        .formatted(
            SimRegistry.PRIVATE,
            service.substring(NAME.length() + 1),
            ++builds,
            SERVERS.contains(service) ? "-ready2" : "",
            flaw.word());
  }

  static String constraint(Flaw flaw) {
    return flaw == Flaw.NOWHERE ? "node.hostname==gone" : "node.hostname!=gone";
  }

  /** Puts a new image of the service into the file. */
  void commit(String service, Flaw flaw) {
    variables.put(service, build(service, flaw));
    variables.put(service + "_on", constraint(flaw));
  }

  Flaw flawOf(String service) {
    return Flaw.of(variables.get(service));
  }

  DeployRequest request() {
    return DeployRequest.of(
            KeptSource.NONE
                .source()
                .withFiles(Map.of("compose.yaml", file))
                .withVariables(Map.copyOf(variables)))
        .withPrune(true);
  }
}
