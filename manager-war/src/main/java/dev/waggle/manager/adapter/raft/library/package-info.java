/**
 * The {@code RAFT} protocol of the JGroups RAFT library at work: it replicates, counts, commits,
 * applies and installs snapshots, on Waggle's log and under Waggle's elections. The guards G1 to G9
 * (docs/design/raft-rules.md) close its defects. All of this builds on protected members of version
 * 1.1.6.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.raft.library;
