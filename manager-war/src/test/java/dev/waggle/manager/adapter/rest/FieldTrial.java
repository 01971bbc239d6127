package dev.waggle.manager.adapter.rest;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.adapter.rest.network.NetworkTranslator;
import dev.waggle.manager.adapter.rest.warn.ObjectWarnings;
import dev.waggle.manager.adapter.rest.write.NodeWrite;
import dev.waggle.manager.adapter.rest.write.PayloadWrite;
import dev.waggle.manager.adapter.rest.write.ServiceWrite;
import dev.waggle.manager.adapter.rest.write.WriteInput;
import dev.waggle.manager.adapter.security.CertificateAuthority;
import dev.waggle.manager.adapter.security.Roots;
import dev.waggle.manager.app.manager.ReplicatedState;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.RootCommands;
import dev.waggle.manager.core.membership.cluster.TokenRotation;
import dev.waggle.manager.core.raft.Leadership;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.testing.NetworkFixtures;
import dev.waggle.testing.SpecFields;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Shows the effect of a spec field. Sends one request to a real leader of three nodes, then takes a
 * service in virtual time through crashes, an update, an update that fails, a rollback that fails,
 * and a node that is lost.
 */
final class FieldTrial {
  private static final String WEB = "web";
  private static final Roots ROOTS = new Roots(InstantSource.system());
  private static final CertificateAuthority ROOT =
      CertificateAuthority.create(InstantSource.system());
  private static final String MACHINE =
      """
      {"Platform":{"Architecture":"x86_64","OS":"linux"},
       "Resources":{"NanoCPUs":1000000000,"MemoryBytes":1000000000,
         "GenericResources":[{"DiscreteResourceSpec":{"Kind":"ssd","Value":2}}]},
       "Engine":{"Plugins":[{"Type":"Network","Name":"overlay"},{"Type":"Network","Name":"bridge"}]}}
      """;
  private static final String SPREAD =
      "{'Networks':[{'Target':'net'}],"
          + "'Placement':{'Preferences':[{'Spread':{'SpreadDescriptor':'node.labels.rack'}}]}}";

  private final NetworkedSwarm swarm = new NetworkedSwarm();
  private final List<String> warnings = new ArrayList<>();
  private final List<Object> decisions = new ArrayList<>();

  /** Submits the request, and throws if it is refused. */
  FieldTrial(Class<?> root, String json) {
    swarm.join("n1", Role.MANAGER, Optional.of(NetworkFixtures.report("n1")));
    swarm.with("n2", "n3");
    equip();
    createNetwork(root == NetworkCreateRequest.class ? json : "{\"Name\":\"net\"}");
    String secret = swarm.done(PayloadWrite.SECRETS.create(sent(payload()), _ -> {})).toString();
    String config = swarm.done(PayloadWrite.CONFIGS.create(sent(payload()), _ -> {})).toString();
    if (root == ServiceSpec.class) {
      createService(json.replace("1".repeat(25), json.contains("Secrets") ? secret : config));
      return;
    }
    if (root == NodeSpec.class) {
      updateNode(json);
    } else if (root == ClusterSpec.class) {
      updateSwarm(json);
    } else if (root != NetworkCreateRequest.class) {
      PayloadWrite<?> kind = root == SecretSpec.class ? PayloadWrite.SECRETS : PayloadWrite.CONFIGS;
      swarm.done(kind.create(sent(json), _ -> {}));
      warnings.addAll(kind.warnings(bytes(json)));
    }
  }

  List<String> warnings() {
    return warnings;
  }

  /** All objects, as clients read them. */
  List<String> shown() {
    return swarm.state().objects().map(EngineJson.api()::toJson).toList();
  }

  /** Runs the scenario and returns the leader's decisions, without any copy of the spec. */
  List<Object> decisions() {
    if (swarm.state().serviceNamed(WEB).isEmpty()) {
      createService(SpecFields.request(ServiceSpec.class, "TaskTemplate", SPREAD));
    }
    pass(1);
    if (service().spec().isReplicated() && service().spec().replicas() == 1) {
      swarm.done(swarm.updateTo(service().spec().withReplicas(4)));
    }
    for (int crash = 0; crash < 3; crash++) {
      pass(7);
      running().stream()
          .min(Comparator.comparing(Task::slot))
          .ifPresent(task -> swarm.observes(task, TaskState.FAILED));
    }
    force(1);
    pass(6);
    force(2);
    passWithOneFailure();
    force(3);
    pass(6);
    swarm.submit(
        ServiceCommands.rollback(
            WEB,
            new ServiceUpdate(
                service().version().index(),
                service().spec(),
                Optional.empty(),
                ServiceUpdate.AuthFrom.SPEC)));
    passWithOneFailure();
    swarm.agent("n3").runs = false;
    swarm.agent("n3").kernelAnswers = false;
    pass(10);
    swarm.submit(NodeCommands.remove(Clusters.nodeId("n3").value(), true));
    noteSwarm();
    return decisions;
  }

  private void equip() {
    NodeDescription machine = EngineJson.api().fromJson(MACHINE, NodeDescription.class);
    swarm.write(draft -> {
      for (Node node : swarm.state().nodes()) {
        String rack = node.hostname().equals("n3") ? "b" : "a";
        draft.put(
            node.withDescription(machine.withHostname(node.description().hostname()))
                .withSpec(node.spec().withLabels(Map.of("rack", rack))));
      }
      draft.put(
          cluster()
              .withBookkeeping(
                  cluster()
                      .bookkeeping()
                      .withCaCertPem(ROOT.root().pem())
                      .withCaKeyPem(ROOT.keyPem())));
    });
  }

  private void createNetwork(String json) {
    NetworkCreateRequest sent = RequestBody.decode(bytes(json), NetworkCreateRequest.class);
    swarm.create(NetworkTranslator.spec(sent));
    warnings.addAll(ObjectWarnings.network(sent));
  }

  private void createService(String json) {
    ServiceWrite write = ServiceWrite.create(sent(json), ServiceWrite.Pinning.NONE);
    swarm.done(write.command());
    warnings.addAll(Objects.requireNonNullElse(write.warnings(), List.of()));
  }

  private void updateNode(String json) {
    Node node = swarm.state().nodes().get(Clusters.nodeId("n2")).orElseThrow();
    String version = Long.toString(node.version().index());
    LogMembers log = new LogMembers(List.of(), Set.of());
    swarm.done(NodeWrite.update(node.id().value(), version, bytes(json), () -> log));
    warnings.addAll(ObjectWarnings.unknown(RequestBody.decode(bytes(json), NodeSpec.class)));
  }

  private void updateSwarm(String json) {
    ClusterSpec spec = RequestBody.decode(bytes(json), ClusterSpec.class);
    long version = cluster().version().index();
    warnings.addAll(ObjectWarnings.swarm(spec, cluster().spec()));
    swarm.done(
        RootCommands.withRotation(
            ClusterCommands.update(version, spec, TokenRotation.NONE),
            cluster(),
            version,
            spec,
            ROOTS));
  }

  private void force(long count) {
    ServiceSpec spec = service().spec();
    swarm.done(
        swarm.updateTo(
            spec.withTaskTemplate(spec.taskTemplateOrEmpty().withForceUpdate(Optional.of(count)))));
  }

  /** The first task that starts fails after a second. */
  private void passWithOneFailure() {
    Set<Object> old = new HashSet<>(running().stream().map(Task::id).toList());
    pass(2);
    running().stream()
        .filter(task -> !old.contains(task.id()))
        .findFirst()
        .ifPresent(task -> swarm.observes(task, TaskState.FAILED));
    pass(8);
  }

  private void pass(int seconds) {
    for (int second = 0; second < seconds; second++) {
      noteTasks();
      swarm.work();
      swarm.pass(1);
    }
    NetworkTable table = swarm.agent("n1").table;
    decisions.add(
        table.services().stream().map(row -> List.of(row.networks(), row.ports())).toList());
    decisions.add(
        table.networks().stream()
            .map(row -> row.withName("").withDescription(Optional.empty()))
            .toList());
  }

  private void noteTasks() {
    for (Task task : swarm.tasks(WEB)) {
      decisions.add(
          List.of(
              task.slot(),
              task.nodeId(),
              task.desiredState(),
              task.state(),
              task.attachmentsOrEmpty().stream()
                  .map(on -> List.of(on.addresses(), on.driverOpts()))
                  .toList(),
              swarm.state().specWithDefaultsOf(task).orElseThrow().taskTemplate().logDriver()));
    }
    decisions.add(service().updateStatus().map(status -> status.state()));
  }

  private void noteSwarm() {
    ReplicatedState log = new ReplicatedState(new NoOpListener());
    log.install(1, 1, EntryCodec.encode(swarm.state().snapshot()));
    decisions.add(log.snapshotInterval());
    decisions.add(swarm.state().nodes().stream().map(Node::role).toList());
    decisions.add(cluster().bookkeeping().removedNodes());
    decisions.add(cluster().bookkeeping().signerCertPem().equals(ROOT.root().pem()));
    decisions.add(cluster().bookkeeping().unlockKey().isPresent());
  }

  private List<Task> running() {
    return swarm.tasks(WEB).stream().filter(task -> task.state() == TaskState.RUNNING).toList();
  }

  private Service service() {
    return swarm.service(WEB);
  }

  private Cluster cluster() {
    return swarm.state().cluster().orElseThrow();
  }

  private static String payload() {
    return SpecFields.request(SecretSpec.class, "Name", "'x'");
  }

  private static WriteInput sent(String json) {
    ApiVersion newest = ApiVersion.parse("1.56").orElseThrow();
    return new WriteInput(Payload.of(bytes(json)), newest, true, Optional.empty(), false);
  }

  private static byte[] bytes(String json) {
    return json.getBytes(StandardCharsets.UTF_8);
  }

  private static final class NoOpListener implements ReplicatedState.Listener {
    @Override
    public void applied(Applied entry) {}

    @Override
    public void restored(ClusterState state) {}

    @Override
    public void leadership(Leadership leadership) {}

    @Override
    public void stopped(String why) {
      throw new AssertionError(why);
    }
  }
}
