/**
 * The replicated log as a manager uses it: {@link dev.waggle.manager.adapter.raft.RaftGroup} joins
 * the elections of {@code core.raft}, the replication of {@code adapter.raft.library} and the log
 * of {@code adapter.raft.disk} to a JGroups channel.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.raft;
