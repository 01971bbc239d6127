/**
 * Warnings about the parts of an accepted request that have no effect. Docker ignores them
 * silently, so a refusal would break its clients. No warning quotes a value.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.warn;
