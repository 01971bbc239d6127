package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.data.deploy.StackCopies;
import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.AbsentNames;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates a one-off job from a service as a deploy of these files would write it. No deployed
 * service, secret or config changes, and no revision is stored. A missing network is created, and
 * stays with the stack, as in Compose.
 */
public record FileRun(String stack, DesiredStack wanted, FileRunRequest request) {

  public Command<ServiceId> command() {
    return OneOffCommands.once(request.name(), this::create);
  }

  /** The warnings about the service. Those about the others are for the deploy to tell. */
  public List<Note> warnings() {
    String key = "services." + StackName.shortName(stack, request.run().service()) + ".";
    return wanted.notes().stream()
        .filter(note -> note.level() == Note.Level.WARNING && (note.key() + ".").startsWith(key))
        .toList();
  }

  private Verdict<ServiceId> create(Draft draft, DecisionContext context) {
    Stack before = Stack.existing(draft.state(), stack).orThrow();
    String name = request.run().service();
    ServiceSpec written =
        wanted.services().stream()
            .filter(spec -> spec.nameOrEmpty().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new RejectedException(Rejection.notFound("service", Printable.cut(name, 63))));
    new StackCopies(before, wanted).check(written);
    StackWriter writer =
        new StackWriter(draft, context, before, wanted, new ArrayList<>(), new ArrayList<>());
    List<String> missing = NetworkTargets.missing(draft.state(), written);
    wanted.networks().stream()
        .filter(network -> missing.contains(network.nameOrEmpty()))
        .forEach(writer::writeNetwork);
    ServiceSpec spec = withPayloads(withoutTakenNames(written, before), draft, context);
    Optional<Rejection> lacks =
        MissingExternal.refusal(draft.state(), spec, List.of()).map(Rejection::badParameter);
    Optional<String> login =
        wanted
            .logins()
            .forImageOf(spec)
            .or(() -> before.service(name).flatMap(old -> RegistryLogin.forRegistryOf(old, spec)));
    Service service =
        SpecWrite.ofNew(Cause.CREATE, draft, context, spec, login)
            .before()
            .withBookkeeping(Service.Bookkeeping.NONE.withRegistryAuth(login))
            .withPolicyState(state -> state.withPolicies(Labels.policies(spec)));
    return Verdict.of(service, lacks)
        .then(_ ->
            OneOffCommands.createFrom(
                service,
                request.name(),
                request.run(),
                Optional.of(wanted.dataScan().inventory()),
                draft,
                context));
  }

  /** The file may have names that no deploy has reserved yet. Only this run may lose them. */
  private ServiceSpec withoutTakenNames(ServiceSpec spec, Stack deployed) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    ContainerSpec container = task.containerOrEmpty();
    List<String> hosts = new ArrayList<>(container.hosts().orElse(List.of()));
    for (String name : new AbsentNames(deployed, wanted.source().orElseThrow()).taken().keySet()) {
      if (hosts.stream().noneMatch(line -> List.of(line.split(" ")).contains(name))) {
        hosts.add("%s %s tasks.%2$s".formatted(Ipv4.NOWHERE, name));
      }
    }
    return spec.withTaskTemplate(task.withContainerSpec(container.withHosts(Optional.of(hosts))));
  }

  private ServiceSpec withPayloads(ServiceSpec spec, Draft draft, DecisionContext context) {
    ContainerSpec container = spec.taskTemplateOrEmpty().containerOrEmpty();
    Map<String, String> secrets = new HashMap<>();
    Map<String, String> configs = new HashMap<>();
    for (PayloadSpec payload : wanted.payloads()) {
      boolean secret = payload instanceof SecretSpec;
      Stream<Optional<String>> used =
          secret
              ? container.secretsOrEmpty().stream().map(SecretReference::secretName)
              : container.configsOrEmpty().stream().map(ConfigReference::configName);
      String name = payload.nameOrEmpty();
      if (used.anyMatch(Optional.of(name)::equals)) {
        String id =
            wanted.attempt(
                secret ? "secret" : "config",
                name,
                () -> StackPayloads.lend(draft, payload, context));
        (secret ? secrets : configs).put(name, id);
      }
    }
    return PayloadReferences.resolved(
        draft.state(), PayloadReferences.withIds(spec, secrets, configs));
  }
}
