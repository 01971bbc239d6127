/** Access to the local host: its engine's unix socket, its plugins and system information. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.host;
