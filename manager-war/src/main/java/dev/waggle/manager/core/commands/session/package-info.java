/** API commands on the console's sign-in links and sessions. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.session;
