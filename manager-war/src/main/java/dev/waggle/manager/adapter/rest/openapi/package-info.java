/** The description of all that a node serves, as OpenAPI. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.openapi;
