/** What a manager asks a node about the volumes and directories on its disks. */
@NullMarked
package dev.waggle.dispatch.data;

import org.jspecify.annotations.NullMarked;
