/** The composition root: settings and process-wide objects. Nothing imports this package. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.app;
