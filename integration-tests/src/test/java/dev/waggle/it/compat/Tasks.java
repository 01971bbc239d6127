package dev.waggle.it.compat;

import java.util.List;

/** The tasks of the article's service, as a machine shows them. */
final class Tasks {
  private static final String ALL = "service ps helloworld";

  private final CommandRecorder recorder;

  Tasks(CommandRecorder recorder) {
    this.recorder = recorder;
  }

  Table shown(int asked) {
    return Table.of(recorder.docker(asked, ALL).required());
  }

  /** Returns whether exactly {@code count} tasks run and all others are shut down or replaced. */
  static boolean allRun(Table tasks, int count) {
    return Views.running(tasks).values().stream().mapToLong(Long::longValue).sum() == count
        && tasks.rows().stream().filter(row -> !Views.isOld(row)).count() == count;
  }

  void await(String title, int asked, int count) {
    recorder.await(title, asked, ALL, Views.TASKS, tasks -> allRun(tasks, count));
  }

  void awaitReplicas(String title, int asked, String replicas) {
    recorder.await(
        title,
        asked,
        "service ls",
        Views.ROWS,
        services -> services.column("REPLICAS").equals(List.of(replicas)));
  }

  /**
   * Records whether REPLICAS follows this swarm's rule: Docker still counts the tasks of a machine
   * that is off. The number itself depends on scheduling ties, so it is not compared.
   */
  void recordReplicas(String title, int asked, String lost, int wanted, boolean countsLost) {
    long atLost = Views.at(shown(asked), lost).filter(s -> s.startsWith("Running")).count();
    Table services = Table.of(recorder.docker(asked, "service ls").required());
    String expected = wanted + (countsLost ? atLost : 0) + "/" + wanted;
    recorder.note(title, atLost > 0 && services.column("REPLICAS").equals(List.of(expected)));
  }
}
