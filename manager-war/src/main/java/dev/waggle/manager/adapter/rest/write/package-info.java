/** The one place where the path and body of a write become a command. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.write;
