/** The parts of a stored service: its endpoint, and the progress of updates and jobs. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.object.service;
