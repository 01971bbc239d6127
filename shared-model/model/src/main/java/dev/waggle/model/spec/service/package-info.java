/** The spec of a service and its tasks: mode, placement, resources, restarts and updates. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.spec.service;
