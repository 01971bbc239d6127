/** The proxy of the HTTPS recipe, and the sites that it serves. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.rules.site;
