/** Metadata of stored objects, unknown fields, features, and text helpers for messages. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.meta;
