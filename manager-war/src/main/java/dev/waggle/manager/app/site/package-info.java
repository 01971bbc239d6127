/** Requests each site through the proxy. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.app.site;
