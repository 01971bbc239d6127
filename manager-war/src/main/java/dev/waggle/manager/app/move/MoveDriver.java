package dev.waggle.manager.app.move;

import dev.waggle.manager.adapter.gate.handler.Progress;
import dev.waggle.manager.core.commands.data.move.LeftBehind;
import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.commands.data.move.MovePlan;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.deciders.data.MovingData;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.deciders.restart.UnreportedEnds;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.VolumeMovePlan;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.PullReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The steps of one move: plan, pull, stop, copy, install, commit. Any failure takes the move back.
 */
final class MoveDriver {
  private static final long RENEW_MILLIS = 5_000;
  private static final long REPORT_MILLIS = 1_000;
  private static final long LEADER_MILLIS = 60_000;
  private static final long STOP_MILLIS = 600_000;
  private static final long PULL_POLL_MILLIS = 2_000;

  /** How long an image that was pulled is trusted to be there. */
  private static final long PULLED_MILLIS = 60_000;

  /** The swarm, as one manager sees it. */
  interface Swarm {
    MoveChange.Committed submit(MoveChange change);

    /** May be behind the leader's. */
    ClusterState state();

    long nowMillis();

    void pause() throws InterruptedException;
  }

  private final Swarm swarm;
  private final NodeDisks disks;
  private final DataTransport transport;
  private final Progress progress;
  private final Map<String, Long> pulledAt = new HashMap<>();
  private String name = "";
  private String id = "";
  private long totalBytes;
  private long renewedAt;
  private long reportedAt;
  private String reported = "";
  private List<String> setAside = List.of();

  MoveDriver(Swarm swarm, NodeDisks disks, DataTransport transport, Progress progress) {
    this.swarm = swarm;
    this.disks = disks;
    this.transport = transport;
    this.progress = progress;
  }

  VolumeMovePlan run(String item, String node, boolean planOnly) throws InterruptedException {
    name = item;
    submit(new MoveChange.Check(Optional.empty()));
    MovePlan plan = MovePlan.of(swarm.state(), name, node).orThrow();
    String from = plan.from().displayName();
    if (plan.isDone()) {
      return new VolumeMovePlan(
          from, "", from, List.of(), List.of(), 0, List.of(), List.of(), List.of());
    }
    List<String> notes = new LeftBehind(plan).check(disks);
    DataTransport.Estimate estimate = measure(plan);
    if (!planOnly) {
      pullImages(plan);
      begin(plan);
      try {
        awaitStop();
        // A task may have created the missing data before it stopped.
        estimate = estimate.missing().isEmpty() ? estimate : measure(plan);
        copy(plan, estimate);
        submit(new MoveChange.Commit(id, plan.items().getFirst(), plan.to().id()));
      } catch (RejectedException e) {
        recover(plan, e.rejection());
      } catch (InterruptedException | RuntimeException e) {
        takeBack();
        throw e;
      }
      markOld(plan, estimate.missing());
    }
    return new VolumeMovePlan(
        from,
        plan.from().status().addr().orElse(""),
        plan.to().displayName(),
        plan.items(),
        estimate.missing(),
        totalBytes,
        planOnly ? estimate.occupied() : setAside,
        plan.services(),
        notes);
  }

  private DataTransport.Estimate measure(MovePlan plan) {
    DataTransport.Estimate estimate =
        transport.measure(plan.from(), plan.to(), plan.outerFirst(), this::report);
    for (LocalData data : plan.outermost()) {
      if (estimate.missing().contains(data.source())
          && NodePins.isWritten(plan.from(), data.key())) {
        throw RejectedException.conflict(
            "%s is gone from %s: see \"waggle volume ls\""
                .formatted(data.kindAndName(), plan.from().displayName()));
      }
    }
    totalBytes = estimate.bytes();
    return estimate;
  }

  private void pullImages(MovePlan plan) throws InterruptedException {
    for (Service service : plan.needingImages()) {
      String image = service.spec().imageOrEmpty();
      Long last = pulledAt.get(image);
      if (last == null || swarm.nowMillis() - last > PULLED_MILLIS) {
        pull(plan.to(), service);
        pulledAt.put(image, swarm.nowMillis());
      }
    }
  }

  private void pull(Node to, Service service) throws InterruptedException {
    MoveChange.Pull wanted = new MoveChange.Pull(name, to.id(), service.spec().imageOrEmpty());
    String subject = "the image of " + service.name();
    String progressed = "";
    long start = swarm.nowMillis();
    long progressedAt = start;
    while (true) {
      PullReport report = commit(new MoveChange.Check(Optional.of(wanted))).pull().orElse(null);
      if (report == null || report.hasImage()) {
        return;
      }
      long now = swarm.nowMillis();
      String text = Printable.line(report.text());
      if (report.state() == PullReport.State.PULLING && !text.equals(progressed)) {
        progressed = text;
        progressedAt = now;
      }
      if (report.hasEnded() || now - progressedAt > STOP_MILLIS) {
        throw RejectedException.conflict(
            "%s cannot get %s (%s). Pull or load it there, or deploy an image and a login that work"
                .formatted(to.displayName(), subject, text.isEmpty() ? "no answer" : text));
      }
      show("Pulling " + subject + (text.isEmpty() ? "" : ": " + text));
      renewIfDue();
      // Each request costs a log entry.
      while (swarm.nowMillis() - now < Math.min(PULL_POLL_MILLIS, 100 + (now - start) / 4)) {
        swarm.pause();
      }
    }
  }

  private void begin(MovePlan plan) throws InterruptedException {
    while (id.isEmpty()) {
      MovePlan latest = MovePlan.of(swarm.state(), name, plan.to().key()).orThrow();
      Optional<String> limited = latest.isDone() ? Optional.empty() : latest.limitWait();
      if (limited.isPresent()) {
        show(limited.get());
        swarm.pause();
      } else if (latest.isDone() || latest.runningJobs().isEmpty()) {
        id = commit(new MoveChange.Begin(plan.items(), plan.from().id(), plan.to().id())).id();
      } else {
        await("Waiting for the end of ", latest.state(), latest.runningJobs());
      }
    }
  }

  /** Only a node's report shows that a task has stopped. A timeout takes the move back. */
  private void awaitStop() throws InterruptedException {
    submit(new MoveChange.Renew(id));
    long start = swarm.nowMillis();
    while (true) {
      ClusterState state = swarm.state();
      List<Task> users =
          MovingData.withId(state, id)
              .orElseThrow(() -> new RejectedException(MoveChange.ENDED))
              .users(state);
      if (users.isEmpty()) {
        return;
      }
      long late = swarm.nowMillis() - start - STOP_MILLIS;
      if (users.stream()
          .allMatch(task -> late > UnreportedEnds.stopGrace(state, task).toMillis())) {
        throw RejectedException.conflict(
            Words.names(MovePlan.namesOf(state, users))
                + " did not stop: check the engines of both nodes");
      }
      await("Stopping ", state, users);
    }
  }

  private void await(String status, ClusterState state, List<Task> tasks)
      throws InterruptedException {
    show(status + Words.names(MovePlan.namesOf(state, tasks)));
    renewIfDue();
    swarm.pause();
  }

  private void copy(MovePlan plan, DataTransport.Estimate estimate) throws InterruptedException {
    List<LocalData> items =
        plan.outermost().stream()
            .filter(data -> !estimate.missing().contains(data.source()))
            .toList();
    if (!items.isEmpty()) {
      try (DataTransport.StagedCopy staged =
          transport.copy(plan.from(), plan.to(), items, this::report)) {
        // A long copy gives time for a prune or a deploy.
        pullImages(MovePlan.of(swarm.state(), name, plan.to().key()).orThrow());
        // Proves that no task has started since. A later move discards this staged copy.
        submit(new MoveChange.Renew(id));
        setAside = staged.install(this::report);
      }
    }
  }

  /** The data has moved, so a failure here is none of the move. */
  private void markOld(MovePlan plan, List<String> missing) {
    try {
      transport.markOld(
          plan.from(),
          plan.to(),
          plan.outerFirst().stream().filter(data -> !missing.contains(data.source())).toList());
    } catch (RejectedException _) {
      show("Cannot mark the old copy: remove it, or take a new backup of the swarm");
    }
  }

  /** Takes the move back, and says where the data is. Returns if it has moved after all. */
  private void recover(MovePlan plan, Rejection failure) {
    boolean isKnown = takeBack();
    String key = LocalData.named(name).key();
    ClusterState state = swarm.state();
    Predicate<Node> hasPin =
        node ->
            isKnown
                && state.nodes().get(node.id()).filter(now -> NodePins.has(now, key)).isPresent();
    if (LeaderErrors.contains(failure) && hasPin.test(plan.to())) {
      return;
    }
    throw RejectedException.conflict(
        failure.reason().replaceFirst("\\.$", "")
            + (hasPin.test(plan.from())
                ? ". The data stays on " + plan.from().displayName()
                : ". \"waggle volume ls\" shows which copy is pinned")
            + (setAside.isEmpty()
                ? ""
                : ". " + plan.to().displayName() + " has set aside " + String.join(", ", setAside))
            + ". The same command tries again");
  }

  /** Returns false if no leader has answered. Then the lease expires. */
  private boolean takeBack() {
    boolean interrupted = Thread.interrupted();
    try {
      awaitApplied(swarm.submit(new MoveChange.TakeBack(id)));
      return true;
    } catch (RejectedException | InterruptedException e) {
      interrupted |= e instanceof InterruptedException;
      return false;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void submit(MoveChange change) throws InterruptedException {
    awaitApplied(commit(change));
  }

  /** Outlasts a slow election, because the copy may have taken hours. */
  private MoveChange.Committed commit(MoveChange change) throws InterruptedException {
    long start = swarm.nowMillis();
    while (!Thread.interrupted()) {
      try {
        renewedAt = swarm.nowMillis();
        return swarm.submit(change);
      } catch (RejectedException e) {
        if (!LeaderErrors.contains(e.rejection()) || swarm.nowMillis() - start > LEADER_MILLIS) {
          throw e;
        }
        show("Waiting for a leader");
        swarm.pause();
      }
    }
    throw new InterruptedException();
  }

  private void awaitApplied(MoveChange.Committed change) throws InterruptedException {
    long start = swarm.nowMillis();
    while (swarm.state().appliedIndex() < change.index()) {
      if (swarm.nowMillis() - start > LEADER_MILLIS) {
        throw new RejectedException(LeaderErrors.DEADLINE);
      }
      swarm.pause();
    }
  }

  /** Goes on without a leader, since the next one grants a full lease. */
  private void renewIfDue() {
    if (!id.isEmpty() && swarm.nowMillis() - renewedAt >= RENEW_MILLIS) {
      try {
        swarm.submit(new MoveChange.Renew(id));
      } catch (RejectedException e) {
        if (!LeaderErrors.contains(e.rejection())) {
          throw e;
        }
      }
      renewedAt = swarm.nowMillis();
    }
  }

  private void report(DataTransport.Phase phase, long bytes) {
    switch (phase) {
      case MEASURE -> show("Measuring");
      case COPY -> progress.report(name, "Copying", bytes, Math.max(bytes, totalBytes));
      case COMPARE -> show("Comparing");
      case INSTALL -> show("Installing");
    }
    renewIfDue();
  }

  private void show(String status) {
    if (!status.equals(reported) || swarm.nowMillis() - reportedAt >= REPORT_MILLIS) {
      reported = status;
      reportedAt = swarm.nowMillis();
      progress.report(name, status, 0, 0);
    }
  }
}
