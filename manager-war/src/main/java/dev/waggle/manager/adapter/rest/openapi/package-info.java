/** The description of all that a node serves, as OpenAPI. */
@NullMarked
package dev.waggle.manager.adapter.rest.openapi;

import org.jspecify.annotations.NullMarked;
