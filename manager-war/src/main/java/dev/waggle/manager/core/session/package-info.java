/** Links and sessions of the console: who gets one, and when it ends. */
@NullMarked
package dev.waggle.manager.core.session;

import org.jspecify.annotations.NullMarked;
