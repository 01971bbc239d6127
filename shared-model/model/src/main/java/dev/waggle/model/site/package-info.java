/** Sites: what a service's Traefik labels publish, and the bodies of the routes that report it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.site;
