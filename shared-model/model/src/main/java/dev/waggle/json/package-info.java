/** Serializes records: as JSON for the API and agents, as CBOR for the log. */
@org.jspecify.annotations.NullMarked
package dev.waggle.json;
