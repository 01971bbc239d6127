package dev.waggle.cli.stack;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.cli.stack.rollout.RolloutFollower;
import dev.waggle.cli.stack.rollout.SiteFollower;
import dev.waggle.json.EngineJson;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.stack.StackStatus.Part;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Has the leader stop or start services, and follows that to its end. */
public record Switches(String stack, StackApi api, Terminal terminal, List<String> useData) {
  /** About three seconds, so that a task that ends at once is not taken for started. */
  private static final int STEADY_POLLS = 6;

  /** Stops each service before those that it depends on, as Compose does. */
  int stop(List<Service> services) {
    List<Service> left = new ArrayList<>(services.stream().filter(one -> !one.isOneOff()).toList());
    List<String> jobs = left.stream().filter(one -> one.spec().isJob()).map(Service::name).toList();
    List<Part> stopped = new ArrayList<>();
    // A refusal must come before the first wave. A leader of 0.6 lacks the field.
    Optional<List<String>> unchecked =
        left.size() > 1 && api.storesValues(stack)
            ? Optional.of(left.stream().map(Service::name).toList())
            : Optional.empty();
    while (!left.isEmpty()) {
      Set<String> needed = new HashSet<>();
      left.forEach(one -> needed.addAll(Labels.policies(one.spec()).dependsOn()));
      List<String> all = left.stream().map(Service::name).toList();
      List<String> free = all.stream().filter(name -> !needed.contains(name)).toList();
      List<String> wave = free.isEmpty() ? all : free;
      List<Part> parts = follow(send("stop", wave, unchecked), true);
      unchecked = unchecked.map(_ -> List.of());
      if (!parts.stream()
          .allMatch(part ->
              part.has(Reason.STOPPED) || part.wanted() == 0 || jobs.contains(part.name()))) {
        throw new Failure(
            Exit.UNKNOWN, "somebody has started the stack again: see waggle stack ps");
      }
      stopped.addAll(parts);
      left.removeIf(one -> wave.contains(one.name()));
    }
    if (stopped.stream().anyMatch(part -> part.has(Reason.NODE_DOWN))) {
      terminal.printErr(
          "a container on a node that is Down may still run. It stops when that node is back");
      return Exit.UNKNOWN;
    }
    return Exit.DONE;
  }

  /**
   * @param verb {@code start} or {@code restart}
   */
  int start(String verb, List<String> names) {
    List<UpdateStatus> earlier = updates();
    // After a paused update all replicas start with a spec that has never worked.
    boolean isUnproved =
        api.newestRevision(stack).filter(newest -> newest.state() != Rollout.CONVERGED).isPresent();
    List<String> chosen = send(verb, names, Optional.empty());
    if (!awaitStart(names, chosen, earlier)) {
      return Exit.FAILED;
    }
    Optional<StackStatus> status = api.status(stack);
    long revision = status.map(StackStatus::revision).orElse(0L);
    // A service that was rolled back, or is still stopped, is not this command's failure.
    boolean runsWhole =
        status.stream()
            .flatMap(now -> now.services().stream())
            .allMatch(part -> part.state() == Rollout.CONVERGED || part.has(Reason.EXCUSED));
    int exit =
        isUnproved && runsWhole
            ? new RolloutFollower(api, terminal, terminal::print)
                .follow(stack, revision, true, chosen)
            : new SiteFollower(api, terminal, terminal::print)
                .follow(stack, revision, false, chosen);
    // A script that has restored the data expects the whole stack to run now.
    boolean isPartial =
        names.isEmpty() && services().stream().anyMatch(one -> Stopped.isByReset(one.spec()));
    return exit == Exit.DONE && isPartial ? Exit.FAILED : exit;
  }

  /** Follows services that the leader has started by itself. */
  public static int awaitStart(String stack, StackApi api, Terminal terminal, List<String> names) {
    Switches switches = new Switches(stack, api, terminal, List.of());
    List<UpdateStatus> earlier = switches.updates();
    api.startTimeout();
    return switches.awaitStart(names, names, earlier) ? Exit.DONE : Exit.FAILED;
  }

  private List<UpdateStatus> updates() {
    return services().stream().flatMap(one -> one.updateStatus().stream()).toList();
  }

  /** False if one of the chosen services has failed. */
  private boolean awaitStart(List<String> names, List<String> chosen, List<UpdateStatus> earlier) {
    List<Part> parts = follow(chosen, false);
    warnOfTheRest(chosen);
    if (parts.stream().anyMatch(part -> part.state() == Rollout.FAILED)) {
      new RolloutFollower(api, terminal, terminal::print).printFailures(stack, parts);
      return false;
    }
    if (parts.stream().anyMatch(part -> part.has(Reason.STOPPED))) {
      throw new Failure(Exit.UNKNOWN, "somebody has stopped the stack again: see waggle stack ps");
    }
    if (parts.size() < chosen.size()) {
      throw new Failure(Exit.UNKNOWN, "somebody has removed a service: see waggle stack ps");
    }
    for (Part part : parts) {
      if (part.has(Reason.NODE_AWAY) && part.ready() == 0 && names.contains(part.name())) {
        throw new Failure(Exit.UNKNOWN, part.name() + " goes on when its node is back");
      }
    }
    return services().stream()
        .noneMatch(service -> chosen.contains(service.name()) && hasFailed(service, earlier));
  }

  /** Names the trouble that the command does not wait for. */
  private void warnOfTheRest(List<String> chosen) {
    terminal.printErr(
        progress().stream()
            .filter(part -> !chosen.contains(part.name()) || part.has(Reason.NODE_AWAY))
            .flatMap(part -> part.warning().stream())
            .toList());
    List<Service> stopped = services().stream().filter(one -> Stopped.is(one.spec())).toList();
    List<String> reset =
        stopped.stream().filter(one -> Stopped.isByReset(one.spec())).map(Service::name).toList();
    if (!reset.isEmpty()) {
      terminal.printErr(List.of(Note.warning(Stopped.resetAdvice(stack, reset))));
    }
    List<String> others =
        stopped.stream()
            .filter(one -> !reset.contains(one.name()) && !chosen.contains(one.name()))
            .map(StackChoice::shortName)
            .sorted()
            .toList();
    if (!others.isEmpty()) {
      terminal.printErr(List.of(Note.warning(Stopped.startAdvice(stack, others))));
    }
  }

  private List<Part> progress() {
    return EngineJson.api().listFromJson(api.get(stack, "progress").getBytes(UTF_8), Part.class);
  }

  /** Says what a converged service may hide. */
  private boolean hasFailed(Service service, List<UpdateStatus> earlier) {
    if (service.spec().isScaledToZero()) {
      terminal.printErr(service.name() + " has 0 replicas: a deploy gives it those of its file");
      return false;
    }
    boolean wasRolledBack =
        service
            .updateStatus()
            .filter(status -> !earlier.contains(status))
            .filter(status -> status.state() == UpdateState.ROLLBACK_COMPLETED)
            .isPresent();
    if (wasRolledBack) {
      terminal.printErr(
          "%s was not restarted, because a new task failed: see waggle stack logs %s"
              .formatted(service.name(), StackChoice.shortName(service)));
    }
    return wasRolledBack;
  }

  private List<Service> services() {
    return api.servicesOf(stack);
  }

  private List<String> send(String verb, List<String> names, Optional<List<String>> checkFilesOf) {
    List<String> consents = useData.stream().flatMap(list -> Stream.of(list.split(","))).toList();
    ServiceNames request =
        new ServiceNames(names, Optional.of(consents).filter(all -> !all.isEmpty()), checkFilesOf);
    return api.write(stack, verb, request, ServiceNames.class).services();
  }

  /** Returns the services' states once the wait is over. A failure ends a start, but no stop. */
  private List<Part> follow(List<String> names, boolean isStop) {
    Map<String, String> said = new HashMap<>();
    for (int steady = 0; ; ) {
      List<Part> parts = progress().stream().filter(part -> names.contains(part.name())).toList();
      for (Part part : parts) {
        String line = RolloutFollower.line(part);
        if (!line.equals(said.put(part.name(), line))) {
          terminal.print("  " + line);
        }
      }
      boolean isUp =
          parts.stream()
              .allMatch(part -> part.state() == Rollout.CONVERGED || part.has(Reason.NODE_AWAY));
      steady = isUp ? steady + 1 : 0;
      if (isStop
          ? parts.stream().noneMatch(part -> part.state() == Rollout.PROGRESSING)
          : steady >= STEADY_POLLS
              || parts.stream().anyMatch(part -> part.state() == Rollout.FAILED)) {
        return parts;
      }
      if (!api.awaitNextPoll()) {
        throw new Failure(Exit.UNKNOWN, "timed out: see waggle stack ps, and run this again");
      }
    }
  }
}
