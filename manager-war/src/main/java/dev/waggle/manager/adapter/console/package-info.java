/** Serves the static files of the web console. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.console;
