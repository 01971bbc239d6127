/** What commands, deciders and reads share. Nothing here runs unasked. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.rules;
