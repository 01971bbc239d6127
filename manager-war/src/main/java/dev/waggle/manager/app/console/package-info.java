/** The console's logins, sessions and listener. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.app.console;
