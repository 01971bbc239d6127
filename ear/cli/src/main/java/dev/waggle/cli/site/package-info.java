/** {@code waggle site}: lists what the sites answer. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.site;
