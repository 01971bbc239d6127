package dev.waggle.manager.core.commands.data.copy;

import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.stack.DataUse;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.BackupJobs;
import dev.waggle.manager.core.state.data.BackupJobs.Saver;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.policy.DataPolicy;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.CopyPlan;
import dev.waggle.model.stack.CopyRequest;
import dev.waggle.model.stack.RunRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The steps of {@code waggle stack restore}. Each checks the whole request, and is safe to repeat.
 * The applications are stopped as by a reset: that mark keeps them from half the data, and tells a
 * second attempt what to start.
 */
public final class BackupCopy {

  private final ClusterState state;
  private final Stack from;
  private final Stack into;
  private final List<CopyPart> parts;

  /** Throws the refusal, if there is one. */
  public BackupCopy(ClusterState state, String target, CopyRequest request) {
    this.state = state;
    from = Stack.existing(state, request.from()).orThrow();
    into = Stack.existing(state, target).orThrow();
    require(
        !from.name().equals(target),
        "%s cannot be copied into itself: name the copy, as by --env staging. To restore its own backup, run its backup job with the command restore",
        target);
    BackupJobs jobs = BackupJobs.of(state);
    parts = choose(jobs, request.names());
    parts.forEach(this::check);
    List<String> guarded =
        parts.stream()
            .filter(part -> into.values().environment().isEmpty() || isSaved(jobs, part))
            .map(CopyPart::name)
            .distinct()
            .toList();
    require(
        request.useData().containsAll(guarded),
        "%s may be production: it %s. Check the direction. To replace its data with that of %s, add --use-data %s",
        target,
        into.values().environment().isEmpty()
            ? "was deployed without --env"
            : "has backups of its own",
        from.name(),
        ShellWord.quoted(String.join(",", guarded)));
    List<String> running =
        Stream.concat(
                OneOffCommands.runsInto(state, target).stream(),
                state.services().stream().filter(this::isUnstoppable))
            .map(Service::name)
            .toList();
    require(
        running.isEmpty(),
        "%s has not ended, and may use the data of %s: wait for it, or remove it with docker service rm",
        Words.names(running),
        target);
  }

  /** A run of the target, or its job without a schedule. A start would run such a job again. */
  private boolean isUnstoppable(Service service) {
    return (service.isOneOff() || service.isUnscheduledJob())
        && new StackKey(into.name(), "").owns(state, service.spec().labelsOrEmpty())
        && state.streamTasksOf(service.id()).anyMatch(task -> !task.state().isTerminal());
  }

  private List<CopyPart> choose(BackupJobs jobs, List<String> names) {
    List<Saver> savers =
        jobs.all().stream().filter(one -> from.owns(one.service().spec().labelsOrEmpty())).toList();
    require(
        !savers.isEmpty(),
        "%s has no backup job: add %s to its file, or name another stack with --from",
        from.name(),
        BackupJob.KEY);
    List<CopyPart> chosen = new ArrayList<>();
    List<String> lacking = new ArrayList<>();
    for (Saver saver : savers) {
      CopyPart.of(saver, from, into)
          .ifPresentOrElse(chosen::add, () -> lacking.add(saver.service().name()));
    }
    String known =
        Words.names(chosen.stream().map(part -> into.shortName(part.name())).distinct().toList());
    require(
        lacking.isEmpty() || (!names.isEmpty() && !chosen.isEmpty()),
        "%s has no database or volume of its own for the backups of %s: deploy it with the same services%s",
        into.name(),
        Words.names(lacking),
        chosen.isEmpty() ? "" : ", or name what to copy: " + known);
    for (String name : names) {
      require(
          chosen.stream().anyMatch(part -> hasName(part, name)),
          "no backup of %s fits %s: choose from %s",
          from.name(),
          Printable.cut(name, 100),
          known);
    }
    chosen.removeIf(
        part -> !names.isEmpty() && names.stream().noneMatch(name -> hasName(part, name)));
    return chosen;
  }

  private boolean hasName(CopyPart part, String name) {
    return name.equals(part.name()) || name.equals(into.shortName(part.name()));
  }

  private void check(CopyPart part) {
    require(
        part.saver()
            .service()
            .spec()
            .taskTemplateOrEmpty()
            .containerOrEmpty()
            .variable("BACKUP_CAN_COPY")
            .isPresent(),
        "%s is an older copy of the backup recipe, which cannot load another stack: replace it by %s, and deploy",
        part.saver().service().name(),
        BackupJob.KEY);
    for (Service original : from.services()) {
      require(
          !writesTo(original, Stream.of(part)),
          "%s shares %s with %s: give it its own data, and deploy",
          into.name(),
          Words.names(part.locations()),
          original.name());
    }
    for (Service server : part.servers()) {
      require(
          !writesTo(server, parts.stream().filter(one -> one.servers().isEmpty())),
          "%s must run for its database, and stop for its volume: copy them one at a time, by name",
          server.name());
      require(
          !Stopped.is(server.spec()) && !server.spec().isScaledToZero(),
          "%s is stopped, and the data is loaded through it: run \"waggle stack start --stack %s %s\"",
          server.name(),
          into.name(),
          into.shortName(server.name()));
    }
    if (!DataPolicy.of(part.job()).ignoresPins()) {
      // Else the run could fill a copy on a node where no application is.
      for (LocalData data : DataClaims.mounted(part.job(), 1)) {
        require(
            !data.writable() || VolumePins.of(state).holder(data).isPresent(),
            "%s is pinned to no node: add %s=pinned to the deploy.labels of its services, and deploy",
            data.source(),
            Label.VOLUMES.key());
      }
    }
  }

  private static boolean isSaved(BackupJobs jobs, CopyPart part) {
    return !jobs.saving(LocalData.named(part.name())).isEmpty()
        || jobs.all().stream()
            .flatMap(saver -> saver.server().stream())
            .anyMatch(part.servers()::contains);
  }

  public CopyPlan plan() {
    List<Service> applications = applications();
    return new CopyPlan(
        parts.stream()
            .map(part ->
                new CopyPlan.Part(
                    part.name(), part.saver().service().name(), part.saver().job().hosts()))
            .toList(),
        applications.stream().map(Service::name).toList(),
        applications.stream()
            .filter(one ->
                !Stopped.isByReset(one.spec())
                    || names().containsAll(Stopped.resetData(one.spec())))
            .map(Service::name)
            .toList());
  }

  private List<String> names() {
    return parts.stream().map(CopyPart::name).distinct().toList();
  }

  /** What a person has stopped is left to that person. A job without a schedule does not start. */
  private List<Service> applications() {
    return into.services().stream()
        .filter(one -> parts.stream().noneMatch(part -> part.servers().contains(one)))
        .filter(one -> !CopyPart.isDatabase(one) || writesTo(one, parts.stream()))
        .filter(one ->
            Stopped.isByReset(one.spec())
                || !(Stopped.is(one.spec())
                    || one.spec().isScaledToZero()
                    || one.isUnscheduledJob()))
        .toList();
  }

  private static boolean writesTo(Service service, Stream<CopyPart> parts) {
    return parts
        .flatMap(part -> part.locations().stream())
        .anyMatch(own ->
            DataUse.writes(service.spec()).stream()
                .anyMatch(write -> LocalData.overlap(own, write.data())));
  }

  /** Stops and marks all applications at once. */
  public static Command<String> stop(String target, CopyRequest request) {
    return Command.of(
        Function.identity(),
        (draft, context) -> {
          BackupCopy copy = new BackupCopy(draft.state(), target, request);
          for (Service service : copy.applications()) {
            ServiceSpec spec = Stopped.stopForReset(service.spec(), copy.names());
            SpecWrite.of(Cause.STOP_OR_START, draft, context, service, spec).store().orThrow();
          }
          return Verdict.accepted(target);
        });
  }

  /** The run belongs to the original, whose keys it has. So the target's key cannot see it. */
  public static Command<ServiceId> run(String target, CopyRequest.Run run) {
    require(run.snapshot().matches("[0-9a-f]{8,64}"), "give the ID of a snapshot");
    return OneOffCommands.once(
        run.name(),
        (draft, context) -> {
          BackupCopy copy = new BackupCopy(draft.state(), target, run.request());
          for (Service service : copy.applications()) {
            require(Stopped.is(service.spec()), "%s was started meanwhile", service.name());
          }
          CopyPart part =
              copy.parts.stream()
                  .filter(one -> one.saver().service().name().equals(run.job()))
                  .findFirst()
                  .orElseThrow(() ->
                      new RejectedException(
                          Rejection.notFound("service", Printable.cut(run.job(), 63))));
          Map<String, String> labels = new TreeMap<>(part.job().labelsOrEmpty());
          labels.put(OneOff.INTO, target);
          Service job =
              TaskFactory.forRun(part.saver().service(), part.job().withLabels(labels))
                  .withPolicyState(own -> own.withPolicies(Labels.policies(part.job())));
          return OneOffCommands.createFrom(
              job,
              run.name(),
              RunRequest.of(run.job(), "copy", run.snapshot()),
              Optional.empty(),
              draft,
              context);
        });
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void require(boolean holds, String format, Object... values) {
    if (!holds) {
      throw RejectedException.badParameter(Printable.line(format.formatted(values)));
    }
  }
}
