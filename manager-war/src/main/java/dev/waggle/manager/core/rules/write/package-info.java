/** The only code that writes a service's spec, for commands and deciders alike. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.rules.write;
