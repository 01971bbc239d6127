/** The routes for sites. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.site;
