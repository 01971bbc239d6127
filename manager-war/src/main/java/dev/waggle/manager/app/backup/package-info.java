/** Takes backups, and coordinates a restore with the other nodes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.app.backup;
