package dev.waggle.protocol;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.TaskStatus;

/** The status that an agent observed for one of its tasks. */
public record TaskStatusUpdate(TaskId taskId, TaskStatus status) {}
