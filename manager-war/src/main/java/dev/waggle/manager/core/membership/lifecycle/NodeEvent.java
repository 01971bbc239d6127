package dev.waggle.manager.core.membership.lifecycle;

/** An input of the {@link NodeStepper}. */
public sealed interface NodeEvent {

  /** The process has started, or the stepper's deadline has come. */
  record TimePassed() implements NodeEvent {}

  /** The log has applied a change of a node or of the cluster object. */
  record StateChanged() implements NodeEvent {}

  record Requested(long client, NodeRequest request) implements NodeEvent {}

  /** An action is done, or a query is answered. */
  record Completed(long job, Object answer) implements NodeEvent {}

  /** An action or a query has failed. The message is shown to the operator. */
  record JobFailed(long job, RuntimeException cause) implements NodeEvent {}
}
