// Follows the newest lines of a service's tasks on Docker's route, and resumes a broken stream.
import { open, url } from "../api.js";
import { Lines, MAX_LINES } from "./lines.js";
import { unix } from "./range.js";
import { batches, LogReader, plainText } from "./reader.js";

const FIRST_LINES = 500;
/** The total of lines to request. It is divided among tasks, since `tail` applies per task. */
const SHARED_LINES = 50_000;
/** How long the initial backlog may take to arrive. Only its newest lines are kept. */
const BACKLOG_MS = 1000;

export class NewestLog extends LogReader {
  lines = new Lines(FIRST_LINES);

  /** @param {AbortSignal} signal */
  async read(signal) {
    if (!this.names.total) await this.names.load(signal);
    // The manager that serves the page answers from its own state: logs need no leader.
    const headers = { "X-Waggle-Read": "stale" };
    const response = await open("GET", this.#address(), undefined, { signal, headers });
    this.error = undefined;
    setTimeout(() => {
      this.lines.capacity = MAX_LINES;
      if (!signal.aborted) this.state = "open";
      this.draw();
    }, BACKLOG_MS);
    for await (const lines of batches(response)) {
      await this.names.learn(
        lines.map(({ task }) => task),
        signal,
      );
      lines.forEach((line) => this.#take(line));
      this.lines.trim();
      this.draw();
    }
    return 0;
  }

  #address() {
    const resumed = this.lines.resume();
    const share = Math.ceil(SHARED_LINES / Math.max(1, this.names.total));
    return url(`/services/${this.wanted.id}/logs`, {
      stdout: true,
      stderr: true,
      timestamps: true,
      details: true,
      follow: true,
      since: unix(resumed),
      tail: resumed ? MAX_LINES : Math.min(this.lines.capacity, share),
    });
  }

  /** @param {import("./parse.js").Line} line */
  #take(line) {
    const { chosen } = this.wanted;
    const name = this.names.of(line.task);
    if (chosen.length && !chosen.includes(name) && !line.warning) return;
    this.lines.add({ ...line, name, hue: this.names.hue(name), plain: plainText(line) });
  }
}
