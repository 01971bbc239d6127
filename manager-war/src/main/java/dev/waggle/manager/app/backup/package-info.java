/** Takes backups, and coordinates a restore with the other nodes. */
@NullMarked
package dev.waggle.manager.app.backup;

import org.jspecify.annotations.NullMarked;
