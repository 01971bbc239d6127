/** The resources behind the console. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.console;
