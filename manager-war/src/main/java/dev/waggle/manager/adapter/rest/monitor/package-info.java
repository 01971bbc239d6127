/** Health and metrics on a shared server, whose own endpoints are not Waggle's. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.monitor;
