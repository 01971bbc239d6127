/**
 * The defects of JGroups RAFT, shown on the library alone: no class of Waggle takes part.
 *
 * <p>Each test expects its defect. So a test that fails after an upgrade of the library is good
 * news: correct {@code docs/design/jgroups-raft-defects.md}, and see whether a guard can go.
 */
package dev.waggle.manager.adapter.raft.defects;
