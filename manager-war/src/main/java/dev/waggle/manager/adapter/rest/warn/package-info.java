/**
 * What a client is told of the parts of an accepted request that have no effect. Docker ignores
 * them without a word, so a refusal would break its clients. No warning quotes a value.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.warn;
