/** The log of one member on disk: its files, their formats and their encryption. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.raft.disk;
