/** A manager's queries to a node about the volumes and directories on its disks. */
@org.jspecify.annotations.NullMarked
package dev.waggle.protocol.data;
