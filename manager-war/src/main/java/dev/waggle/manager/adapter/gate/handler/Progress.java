package dev.waggle.manager.adapter.gate.handler;

/** Receives the progress of long work. {@code total} is 0 if unknown. */
public interface Progress {
  void report(String id, String status, long current, long total);
}
