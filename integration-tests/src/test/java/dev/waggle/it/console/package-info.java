/** The console in Chromium, against three nodes as {@code bin/waggle up} starts them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.it.console;
