// Reads one service's log until it is closed, and resumes where a stream broke off.
import { asRefusal, open, url } from "../api.js";
import { visible } from "../parts/text.js";
import { signIn } from "../session.js";
import { pieces } from "./ansi.js";
import { Lines, MAX_LINES } from "./lines.js";
import { TaskNames } from "./names.js";
import { LogParser } from "./parse.js";

const FIRST_LINES = 500;
/** The total of lines to request. It is divided among tasks, since `tail` applies per task. */
const SHARED_LINES = 50_000;
/** How long the initial backlog may take to arrive. Only its newest lines are kept. */
const BACKLOG_MS = 1000;
const DRAW_MS = 150;
const RETRY_MS = 1000;

/** @param {string} text */
export const readable = (text) => text.split("\t").map(visible).join("\t");

/** Converts a time to the Unix timestamp with nanoseconds that Docker's API takes. @param {string} time a log line's timestamp */
const unix = (time) => `${Date.parse(`${time.slice(0, 19)}Z`) / 1000}${time.slice(19, -1)}`;

/**
 * `tasks` are names, and none means all. `since` and `until` are in milliseconds since 1970, or 0.
 * @typedef {{service: string, tasks: string[], since: number, until: number}} Wanted
 */

export class LogReader {
  /** @type {"opening" | "open" | "retrying" | "complete" | "incomplete"} */ state = "opening";
  /** The manager's last error. The request is retried unless the status is 400, 403 or 404. @type {import("../api.js").Refusal | undefined} */
  error;
  /** Set while the tab is hidden, or the manager does not answer. */
  #held = false;
  #closed = false;
  #stream = new AbortController();
  #drawing = 0;

  /** @param {Wanted} wanted @param {() => void} changed @param {TaskNames} [names] from an earlier reader */
  constructor(wanted, changed, names = new TaskNames(wanted.service)) {
    this.wanted = wanted;
    this.changed = changed;
    this.names = names;
    this.lines = new Lines(wanted.since ? MAX_LINES : FIRST_LINES);
    this.#run();
  }

  /** Suspends or resumes reading. The page decides, because a log stream has no heartbeat. @param {boolean} held */
  hold(held) {
    this.#held = held;
    if (held) this.#stream.abort();
  }

  close() {
    this.#closed = true;
    this.#stream.abort();
  }

  async #run() {
    while (!this.#closed) {
      try {
        if (!this.#held && !signIn.needed)
          await this.#read((this.#stream = new AbortController()).signal);
        if (this.state.endsWith("complete")) return this.#draw();
      } catch (thrown) {
        const refusal = asRefusal(thrown);
        this.error = refusal.status && refusal.status !== 401 ? refusal : undefined;
        if ([400, 403, 404].includes(refusal.status)) this.close();
      }
      this.#stream.abort();
      this.state = "retrying";
      this.#draw();
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }

  /** @param {AbortSignal} signal */
  async #read(signal) {
    if (!this.names.total) await this.names.load(signal);
    // The manager that serves the page answers from its own state: logs need no leader.
    const headers = { "X-Waggle-Read": "stale" };
    const response = await open("GET", this.#address(), undefined, { signal, headers });
    const parser = new LogParser(!!response.headers.get("Content-Type")?.includes("multiplexed"));
    const body = response.body?.getReader();
    this.error = undefined;
    setTimeout(() => {
      this.lines.capacity = MAX_LINES;
      if (!signal.aborted && !this.state.endsWith("complete")) this.state = "open";
      this.#draw();
    }, BACKLOG_MS);
    for (let read = 0, part; (part = await body?.read()) && !part.done;) {
      const lines = parser.take(part.value);
      await this.names.learn(
        lines.map(({ task }) => task),
        signal,
      );
      lines.forEach((line) => this.#take(line));
      this.lines.trim();
      this.#draw();
      // Service logs have no `until` parameter, so later lines arrive too and need a limit.
      if (this.wanted.until && (read += lines.length) > SHARED_LINES) {
        this.state = "incomplete";
        return this.close();
      }
    }
    if (this.wanted.until) this.state = "complete";
  }

  #address() {
    const { service, since, until } = this.wanted;
    const resumed = this.lines.resume();
    const share = Math.ceil(SHARED_LINES / Math.max(1, this.names.total));
    return url(`/services/${service}/logs`, {
      stdout: true,
      stderr: true,
      timestamps: true,
      details: true,
      follow: !until,
      since: resumed ? unix(resumed) : Math.floor(since / 1000) || undefined,
      tail: until ? "all" : resumed ? MAX_LINES : Math.min(this.lines.capacity, share),
    });
  }

  /** @param {import("./parse.js").Line} line */
  #take(line) {
    const { tasks, until } = this.wanted;
    const name = this.names.of(line.task);
    const unwanted =
      (tasks.length && !tasks.includes(name)) || (until && Date.parse(line.time) > until);
    if (unwanted && !line.warning) return;
    const plain = readable(
      pieces(line.text)
        .map(({ text }) => text)
        .join(""),
    );
    this.lines.add({ ...line, name, hue: this.names.hue(name), plain });
  }

  #draw() {
    if (this.#drawing) return;
    this.#drawing = setTimeout(() => {
      this.#drawing = 0;
      this.changed();
    }, DRAW_MS);
  }
}
