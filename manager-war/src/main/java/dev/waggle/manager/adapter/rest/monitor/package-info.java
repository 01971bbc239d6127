/** Health and metrics on a shared server, whose own endpoints are not Waggle's. */
@NullMarked
package dev.waggle.manager.adapter.rest.monitor;

import org.jspecify.annotations.NullMarked;
