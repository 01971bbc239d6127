/** A manager's queries to a node about the volumes and directories on its disks. */
@NullMarked
package dev.waggle.protocol.data;

import org.jspecify.annotations.NullMarked;
