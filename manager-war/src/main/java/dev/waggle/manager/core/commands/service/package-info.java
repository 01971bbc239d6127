/** API commands on services. */
@NullMarked
package dev.waggle.manager.core.commands.service;

import org.jspecify.annotations.NullMarked;
