/** {@code /waggle/v1/stacks}. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.stack;
