package dev.waggle.manager.core.state.data;

import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.policy.MoveEligibility;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.policy.Specs;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What each caller makes of a mount, and of a service's labels, as recorded with 0.4. The callers
 * disagree wherever a row lists only some of them. {@code VolumesTest} has the answers of {@code
 * waggle migrate}.
 */
class DataAnswersTest {
  private static final RunRequest SERVER =
      RunRequestBuilder.builder()
          .service("db")
          .command(List.of())
          .entrypoint(List.of())
          .env(List.of())
          .build();

  /**
   * Who takes the mount for data.
   *
   * <ul>
   *   <li>{@code pin}: it can be pinned, searched for and moved
   *   <li>{@code shutdown}: the task stays on a machine that shuts down
   *   <li>{@code rebalance}: the task is not rebalanced
   *   <li>{@code run}: a one-off run may not start a second server on it
   *   <li>{@code drain}: the plan of a drain warns that data stays behind
   * </ul>
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          volume  | data                 |                | VOLUME            | pin shutdown rebalance run drain
          volume  | data                 | ro             | VOLUME            | pin shutdown rebalance
          volume  | data                 | type=ext4      | VOLUME            | pin shutdown rebalance run drain
          volume  | data                 | per-node       | UNPINNABLE_VOLUME | rebalance run drain
          volume  | a b                  |                | UNPINNABLE_VOLUME | rebalance run drain
          volume  | data-{{.Task.Slot}}  |                | TEMPLATED_VOLUME  | pin shutdown rebalance run drain
          volume  | data-{{.Task.Slot}}  | per-node       | TEMPLATED_VOLUME  | shutdown rebalance run drain
          volume  | data-{{.Node.ID}}    |                | TEMPLATED_VOLUME  | shutdown rebalance run drain
          volume  | data-{{.Node.ID}}    | ro             | TEMPLATED_VOLUME  | shutdown rebalance
          volume  | ''                   |                | ANONYMOUS         | rebalance drain
          volume  | data                 | type=nfs       | OFF_DISK          | run
          volume  | data                 | type=glusterfs | OFF_DISK          | run
          volume  | data                 | type=tmpfs     | OFF_DISK          | run
          volume  | data-{{.Task.Slot}}  | type=nfs       | OFF_DISK          | run
          volume  | data                 | plugin         | PLUGIN            | shutdown rebalance run
          volume  | data                 | plugin ro      | PLUGIN            | shutdown rebalance
          volume  | ''                   | plugin         | PLUGIN            | shutdown rebalance
          bind    | /srv/data            |                | PATH              | pin shutdown rebalance run drain
          ''      | /srv//data/          |                | PATH              | pin shutdown rebalance run drain
          bind    | /srv/data            | ro             | PATH              | pin shutdown
          bind    | /srv/{{.Task.Slot}}  |                | UNPINNABLE_PATH   | pin shutdown rebalance run drain
          bind    | /srv/{{.Task.Slot}}  | ro             | UNPINNABLE_PATH   | pin shutdown
          bind    | /srv/{{.Node.ID}}    |                | UNPINNABLE_PATH   | shutdown rebalance drain
          bind    | /srv/{{.Node.ID}}    | ro             | UNPINNABLE_PATH   | ''
          bind    | data                 |                | UNPINNABLE_PATH   | shutdown rebalance drain
          bind    | /etc/localtime       |                | SYSTEM_PATH       | shutdown rebalance drain
          bind    | /etc/localtime       | ro             | SYSTEM_PATH       | ''
          bind    | /var/log/            |                | SYSTEM_PATH       | shutdown rebalance drain
          bind    | /run/postgresql      |                | SYSTEM_PATH       | shutdown rebalance drain
          bind    | /srv/app.sock/       |                | SYSTEM_PATH       | shutdown rebalance drain
          bind    | /var/run/docker.sock |                | SOCKET            | rebalance drain
          bind    | /var/run/docker.sock | ro             | SOCKET            | ''
          bind    | /{{.Node.ID}}.sock   |                | SOCKET            | rebalance drain
          cluster | data                 |                | CLUSTER           | rebalance run
          cluster | data                 | ro             | CLUSTER           | rebalance
          tmpfs   | ''                   |                | OTHER             | ''
          image   | tools                |                | OTHER             | run
          unknown | data                 |                | OTHER             | run
          """)
  void who_takes_a_mount_for_data(
      String type, String source, String options, MountKind kind, String callers) {
    Mount mount = mount(type, source, options == null ? "" : options);
    ServiceFixture db = mounting(service("db").replicas(2), mount);
    PolicyWorld world =
        new PolicyWorld(db, Clusters.task("db", 1).on("n1"), Clusters.task("db", 2).on("n2"));
    ClusterState state = world.state();
    TaskData data = new TaskData(state, world.tasks("db").getFirst());

    assertThat(MountKind.of(mount)).isEqualTo(kind);
    assertThat(
            words(
                data.mounted().isEmpty() ? "" : "pin",
                data.staysThroughShutdown() ? "shutdown" : "",
                MoveEligibility.risk(db.build())
                        .filter(why -> !why.contains(".Task.Slot"))
                        .isPresent()
                    ? "rebalance"
                    : "",
                refusesSecondServer(world) ? "run" : "",
                warnsOfDrain(world) ? "drain" : ""))
        .isEqualTo(callers);
  }

  private static boolean refusesSecondServer(PolicyWorld world) {
    return OneOffCommands.create("once", SERVER, Optional.empty())
                .decide(new Draft(world.state()), world.now())
            instanceof Verdict.Refused<?> refused
        && refused.rejection().message().contains("a second server");
  }

  private static boolean warnsOfDrain(PolicyWorld world) {
    return world
        .forecast()
        .plan(NodeCommands.setAvailability("n1", Availability.DRAIN, Optional.empty()))
        .warnings()
        .stream()
        .anyMatch(warning -> warning.contains("stays behind"));
  }

  /**
   * The words are the questions of {@link DataPolicy}. {@code rolled-back} is a service that was
   * pinned before its rollback. {@code removed} lists what holds for a task without its service.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one        |                                         | single follows joins pinnable keeps-if-pinned | keeps-if-pinned
          one        | volumes=pinned                          | single follows joins pinnable keeps-if-pinned | keeps-if-pinned
          one        | volumes=pinned-overlap                  | single follows joins pinnable keeps-if-pinned | keeps-if-pinned
          one        | volumes=per-node                        | single ignores renews                         | renews
          one        | volumes=per-node rolled-back            | single follows keeps-if-pinned                | keeps-if-pinned
          one        | volumes.anonymous=keep                  | single follows joins pinnable pins-anonymous  | pins-anonymous
          one        | volumes.anonymous=shared                | single follows joins pinnable keeps           | keeps
          one        | volumes.anonymous=renew                 | single follows joins pinnable renews          | renews
          one        | volumes.anonymous=keep volumes=per-node | single ignores renews                         | renews
          several    |                                         | joins pinnable keeps-if-pinned                | keeps-if-pinned
          several    | volumes=pinned                          | follows joins pinnable keeps-if-pinned        | keeps-if-pinned
          several    | volumes=per-node                        | ignores renews                                | renews
          several    | volumes.anonymous=keep                  | joins pinnable keeps                          | pins-anonymous
          several    | volumes.anonymous=keep volumes=pinned   | follows joins pinnable pins-anonymous         | pins-anonymous
          autoscaled |                                         | single joins keeps-if-pinned                  | keeps-if-pinned
          autoscaled | volumes=pinned                          | single follows joins keeps-if-pinned          | keeps-if-pinned
          autoscaled | volumes.anonymous=keep                  | single joins keeps                            | pins-anonymous
          job        |                                         | single follows joins pinnable keeps-if-pinned | keeps-if-pinned
          job        | volumes=per-node                        | single ignores renews                         | renews
          global     |                                         | keeps-if-pinned                               | keeps-if-pinned
          global     | volumes=per-node                        | ignores renews                                | renews
          global-job |                                         | keeps-if-pinned                               | keeps-if-pinned
          """)
  void what_a_service_does_with_pins(String mode, String labels, String answers, String removed) {
    ServiceFixture db =
        mounting(
            switch (mode) {
              case "several" -> service("db").replicas(3);
              case "job" -> service("db").job(2, 2);
              case "global" -> service("db").global();
              case "global-job" -> service("db").globalJob();
              default -> service("db").reserve(1_000_000_000, 0);
            },
            mount("volume", "data", ""));
    String all =
        (labels == null ? "" : labels)
            + (mode.equals("autoscaled") ? " autoscale=1-3 autoscale.cpu=50%" : "");
    ServiceSpec spec =
        Specs.spec(
            db, Stream.of(all.split(" ")).filter(one -> one.contains("=")).toArray(String[]::new));
    Policies parsed = Labels.policies(spec);
    Policies policies = all.contains("rolled-back") ? parsed.withPinned(true) : parsed;
    Service service =
        db.build().withSpec(spec).withPolicyState(state -> state.withPolicies(policies));
    DataPolicy policy = service.dataPolicy();
    Task task = Clusters.task("db", 1).on("n1").build();
    ClusterState withoutService =
        Clusters.clusterWith(
            Clusters.node("n1"), () -> Stream.of(TaskFactory.retainedSpec(service), task));
    DataPolicy orphan = new TaskData(withoutService, task).dataPolicy();

    assertThat(Labels.faults(spec)).isEmpty();
    assertThat(
            words(
                spec.isSingle() ? "single" : "",
                policy.followsPins() ? "follows" : "",
                policy.ignoresPins() ? "ignores" : "",
                policy.mayJoinPin() ? "joins" : "",
                policy.mayBePinned() ? "pinnable" : "",
                anonymous(policy)))
        .isEqualTo(answers);
    assertThat(anonymous(orphan)).isEqualTo(removed);
  }

  private static String anonymous(DataPolicy policy) {
    if (policy.keepsAnonymous(false)) {
      return policy.pinsAnonymous() ? "pins-anonymous" : "keeps";
    }
    assertThat(policy.pinsAnonymous()).isFalse();
    return policy.keepsAnonymous(true) ? "keeps-if-pinned" : "renews";
  }

  private static String words(String... words) {
    return Stream.of(words).filter(word -> !word.isEmpty()).collect(Collectors.joining(" "));
  }

  private static ServiceFixture mounting(ServiceFixture service, Mount mount) {
    return service.task(
        task -> task.withContainerSpec(task.containerOrEmpty().withMounts(List.of(mount))));
  }

  private static Mount mount(String type, String source, String options) {
    String json =
        """
        {"Type": "%s", "Source": "%s", "Target": "/data", "ReadOnly": %s, "VolumeOptions":
          {"Labels": {%s}, "DriverConfig": {"Name": "%s", "Options": {"type": "%s"}}}}
        """
            .formatted(
                type,
                source,
                options.endsWith("ro"),
                options.equals("per-node") ? "\"dev.waggle.volumes\": \"per-node\"" : "",
                options.startsWith("plugin") ? "rexray" : "local",
                options.startsWith("type=") ? options.substring("type=".length()) : "");
    return EngineJson.api().fromJson(json, Mount.class);
  }
}
