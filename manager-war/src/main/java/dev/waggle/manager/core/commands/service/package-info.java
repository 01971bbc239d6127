/** API commands on services. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.commands.service;
