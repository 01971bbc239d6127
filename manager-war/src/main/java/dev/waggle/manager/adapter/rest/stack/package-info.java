/** {@code /waggle/v1/stacks}. */
@NullMarked
package dev.waggle.manager.adapter.rest.stack;

import org.jspecify.annotations.NullMarked;
