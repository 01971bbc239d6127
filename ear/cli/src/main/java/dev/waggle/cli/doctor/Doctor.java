package dev.waggle.cli.doctor;

import dev.waggle.model.meta.ShellWord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * {@code waggle doctor}: checks this machine, its node and its connections to other nodes. It
 * changes nothing, and needs no running node.
 *
 * <p>Settings: {@code data=DIR}, {@code peers=HOST[:PORT] ...}, and the options of the node that
 * are given, as {@code name=value}.
 */
final class Doctor {
  private static final int THREADS = 64;

  private Doctor() {}

  static Report examine(Machine machine, Map<String, String> settings) {
    Path data = Path.of(settings.getOrDefault("data", "."));
    NodeOptions options = NodeOptions.of(machine, data, settings);
    KnownSwarm swarm = KnownSwarm.read(data);
    RunningNode node = new RunningNode(options);
    List<Finding> findings = new ArrayList<>();
    findings.add(Software.java(Runtime.version().feature(), System.getProperty("os.arch")));
    findings.addAll(Software.engine(machine, options));
    if (options.usesMesh()) {
      findings.addAll(new MeshNeeds(machine).check());
      UserChain.check(machine).ifPresent(findings::add);
      findings.addAll(new TaskPaths(machine, swarm).check());
      findings.addAll(PlainOverlays.check(swarm.table()));
    }
    findings.addAll(new OwnPorts(machine, options, swarm).check(node.isRunning()));
    findings.add(Disk.check(data));
    if (options.usesEngine()) {
      findings.addAll(EngineContents.check(machine, options.engine()));
    }
    swarm.identityError().map(why -> unreadable(data, why)).ifPresent(findings::add);
    findings.addAll(node.check(swarm));
    Reachability others =
        new Reachability(
            machine,
            swarm,
            peers(settings, swarm),
            options.usesMesh(),
            swarm.isManager()
                && swarm.table().members().isEmpty()
                && node.hasNoServiceOnOverlays());
    Clocks.certificate(data).ifPresent(findings::add);
    if (others.managers().isEmpty()) {
      findings.add(Clocks.checkTimeService(machine));
    }
    List<Supplier<Finding>> remote = new ArrayList<>();
    others.managers().forEach(manager -> remote.add(() -> Clocks.compareWith(manager)));
    remote.addAll(others.checks());

    findings.addAll(SilentMachines.merged(runAll(remote), swarm));
    return new Report(findings);
  }

  private static Finding unreadable(Path data, String why) {
    String text = "cannot read the node's identity, so no other node is checked: " + why;
    return Files.isReadable(data)
        ? Finding.fail("node", text, "ls -l " + ShellWord.argument(data.resolve("node")))
        : Finding.unknown("node", text, "sudo waggle doctor");
  }

  /** A swarm member ignores {@code --join}, because that manager may no longer exist. */
  private static List<Endpoint> peers(Map<String, String> settings, KnownSwarm swarm) {
    String join = swarm.isMember() ? "" : settings.getOrDefault("join", "");
    return Stream.of((settings.getOrDefault("peers", "") + " " + join).split(" "))
        .filter(text -> !text.isEmpty())
        .map(Endpoint::of)
        .distinct()
        .toList();
  }

  /** Runs the checks in parallel. Returns the clock findings first, then each node's. */
  private static List<Finding> runAll(List<Supplier<Finding>> checks) {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      List<CompletableFuture<Finding>> running =
          checks.stream().map(check -> CompletableFuture.supplyAsync(check, threads)).toList();
      return running.stream()
          .map(CompletableFuture::join)
          .sorted(Comparator.comparing(one -> one.subject().equals("clock") ? "" : one.subject()))
          .toList();
    } finally {
      threads.shutdownNow();
    }
  }
}
