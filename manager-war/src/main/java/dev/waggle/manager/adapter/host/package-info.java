/** Access to the local host: its engine's unix socket, its plugins and system information. */
@NullMarked
package dev.waggle.manager.adapter.host;

import org.jspecify.annotations.NullMarked;
