package dev.waggle.manager.adapter.raft;

import java.util.List;
import org.awaitility.Awaitility;

/** Helpers for tests with real Raft members. */
final class Members {
  private Members() {}

  /** Waits until the threads of all closed groups have ended. */
  static void awaitNoRaftThreads() {
    Awaitility.await().until(Members::raftThreads, List::isEmpty);
  }

  private static List<String> raftThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(Thread::isAlive)
        .map(Thread::getName)
        .filter(n -> n.matches("(raft-|pd-bundler|.*voting-thread|.*runner).*"))
        .sorted()
        .toList();
  }
}
