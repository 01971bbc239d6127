/** Taking a backup, and what a restore asks of other machines. */
@NullMarked
package dev.waggle.manager.app.backup;

import org.jspecify.annotations.NullMarked;
