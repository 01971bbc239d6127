/** The resource usage of tasks and machines, as agents report it and the API returns it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.usage;
