/** The composition root: settings and process-wide objects. Nothing imports this package. */
@NullMarked
package dev.waggle.manager.app;

import org.jspecify.annotations.NullMarked;
