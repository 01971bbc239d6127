/** Usage as users read it: beside reservations and limits, with charts and hints. */
@NullMarked
package dev.waggle.manager.core.view.usage;

import org.jspecify.annotations.NullMarked;
