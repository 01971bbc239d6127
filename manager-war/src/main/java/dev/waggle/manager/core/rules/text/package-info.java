/** Puts task errors and spec changes into words, without values that may be secret. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.rules.text;
