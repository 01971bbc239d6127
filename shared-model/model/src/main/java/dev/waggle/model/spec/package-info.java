/** The specs that users submit, field by field as in the Docker Engine API. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.spec;
