/** How services, tasks, nodes and networks are doing, and why: what all views rest on. */
@NullMarked
package dev.waggle.manager.core.view.survey;

import org.jspecify.annotations.NullMarked;
