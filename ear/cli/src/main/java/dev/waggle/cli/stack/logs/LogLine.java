package dev.waggle.cli.stack.logs;

/**
 * A line of {@code stack logs}.
 *
 * @param time has a fixed width, so it sorts as text. It is empty in a line that names no task
 * @param replica such as {@code web.2}; without a slot, the start of the task's id follows the dot
 * @param hasEnded whether to say so. The tasks of a job are meant to end, so they get no mark
 * @param text one character for each byte, so that no byte changes
 */
record LogLine(
    String time, String task, String replica, String node, boolean hasEnded, String text) {}
