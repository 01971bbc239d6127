package dev.waggle.manager.adapter.gate.access;

/**
 * The check whether a node with a manager's certificate still is a manager: a certificate stays
 * valid for months after its node was demoted or removed. Thread-safe; no call blocks.
 */
@FunctionalInterface
public interface Managers {

  boolean includes(String nodeId);
}
