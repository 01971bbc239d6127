/** The API's requests and responses that are not stored objects. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.api;
