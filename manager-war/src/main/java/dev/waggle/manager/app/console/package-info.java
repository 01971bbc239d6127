/** What a manager does for the console: its sessions, and when its port is open. */
@NullMarked
package dev.waggle.manager.app.console;

import org.jspecify.annotations.NullMarked;
