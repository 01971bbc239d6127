// Live data. A feed stays up to date as long as each render requests it, and is then closed. A
// browser allows six connections per server across all tabs, so a tab opens one stream and polls
// the rest, and a hidden tab opens none.
import { asRefusal, request, sessionEvents, url } from "./api.js";
import { redraw } from "./redraw.js";
import { route } from "./router.js";
import { signIn } from "./session.js";
import { follow } from "./stream.js";

const RETRY_MS = 1000;
/** How long a broken stream may take to reconnect before the page reports an outage. */
const RECONNECT_MS = 2000;
const HIDDEN_MS = 10_000;

/**
 * The latest response or error. While `earlier` is set, `data` is still the response for the
 * previous filter or page, so that a list does not flicker.
 * @template T
 * @typedef {{data?: T, error?: import("./api.js").Refusal, earlier?: boolean, takenAt?: number}} Source
 */
/** @typedef {import("./router.js").Query} Query */

/** `lostAt` is when the manager stopped answering; `frame` is its latest swarm summary. */
export const connection = {
  paused: false,
  lostAt: "",
  changedAt: 0,
  /** @type {import("./types.js").Frame | undefined} */
  frame: undefined,
};

/** Returns the swarm summary (`Frame`), which only the responses of views include. @param {unknown} answer */
const frameOf = (answer) =>
  /** @type {import("./types.js").View<"frame"> | undefined} */ (answer)?.Frame;

class Feed {
  /** @type {unknown} */ data;
  /** @type {unknown} The latest response received while paused. */ held;
  /** @type {Source<unknown>["error"]} */ error;
  earlier = false;
  takenAt = 0;
  failures = 0;
  overdue = 0;
  running = new AbortController();
  wake = () => {};

  /** @param {string} address @param {string} family @param {number | "stream"} every */
  constructor(address, family, every) {
    this.address = address;
    this.family = family;
    this.every = every;
  }

  async run() {
    this.running.abort();
    const { signal } = (this.running = new AbortController());
    while (!signal.aborted && !signIn.needed) {
      let wait = Number(this.every);
      // Polling resumes when the tab becomes visible.
      if (wait && document.hidden) return this.running.abort();
      try {
        if (this.every === "stream")
          await follow(this.address, signal, (answer) => this.take(answer));
        const headers = connection.frame?.Leaderless && { "X-Waggle-Read": "stale" };
        const answer = await request("GET", this.address, undefined, { signal, headers });
        this.takenAt = Date.now();
        this.take(answer);
      } catch (error) {
        if (signal.aborted) return;
        const refusal = asRefusal(error);
        wait = this.fail(refusal);
        // A frozen manager also accepts the next connection, but never responds.
        if (this.every === "stream" && !refusal.status && this.failures === 1)
          this.overdue = setTimeout(() => signal.aborted || this.fail(refusal), RECONNECT_MS);
      }
      await new Promise((resolve) => {
        this.wake = () => resolve(0);
        if (wait) setTimeout(resolve, wait);
      });
    }
  }

  /** @param {unknown} answer */
  take(answer) {
    this.failures = 0;
    clearTimeout(this.overdue);
    if (this.every === "stream") {
      Object.assign(connection, { lostAt: "", frame: frameOf(answer) });
      for (const feed of feeds.values()) if (feed.address.includes("/view/")) feed.wake();
    }
    if (connection.paused && this.data && !this.earlier) this.held = answer;
    else Object.assign(this, { data: answer, held: undefined, error: undefined, earlier: false });
    redraw();
  }

  /**
   * Handles a failed request. The old data stays on the page if the error is transient.
   * @param {import("./api.js").Refusal} refusal
   * @returns {number} the retry delay in milliseconds; 0 for no retry
   */
  fail(refusal) {
    clearTimeout(this.overdue);
    const retryable = refusal.status === 0 || refusal.status >= 500;
    // A stream is also cut when its session ends: only the second failure is an outage.
    if (refusal.status === 401 || (retryable && ++this.failures === 1)) return RETRY_MS / 5;
    if (this.every === "stream")
      connection.lostAt = retryable ? connection.lostAt || new Date().toISOString() : "";
    if (!retryable || !this.data || this.earlier)
      Object.assign(this, { data: undefined, error: refusal });
    redraw();
    return retryable || this.every ? RETRY_MS : 0;
  }
}

/** @type {Map<string, Feed>} */
let feeds = new Map();
/** @type {Map<string, Feed>} */
let asked = new Map();

const streaming = () => [...asked.values()].find((feed) => feed.every === "stream" && !feed.error);

/**
 * Returns the feed for a URL, shared by all callers. A new feed starts with the data of the feed
 * that had the same page, path and call position in the last render.
 * @template T @param {string} path @param {Query} query @param {number | "stream"} every
 */
function ask(path, query, every) {
  const address = url(path, query);
  const key = `${every} ${address}`;
  let feed = asked.get(key) ?? feeds.get(key);
  if (!feed) {
    const family = `${route().page}/${route().id} ${path} ${every} ${asked.size}`;
    const { data, takenAt = 0 } = [...feeds.values()].find((old) => old.family === family) ?? {};
    feed = Object.assign(new Feed(address, family, every), { data, takenAt, earlier: !!data });
    feed.run();
  }
  asked.set(key, feed);
  return /** @type {Source<T>} */ (feed);
}

/**
 * Subscribes to a manager's view: live, or at the time in the URL.
 * @template {string} N @param {N} name @param {Query} [query]
 * @returns {Source<import("./types.js").View<N>>}
 */
export function view(name, query = {}) {
  const { at } = route().query;
  if (at) return ask(`/waggle/v1/past/${name}`, { ...query, at }, 0);
  const first = ![...asked.values()].some((feed) => feed.every === "stream");
  return ask(`/waggle/v1/view/${name}`, query, first ? "stream" : 2000);
}

/**
 * Polls any other GET route. With `everyMs` 0, reads it once.
 * @template {string} P @param {P} path @param {Query} [query]
 * @returns {Source<import("./types.js").Answer<"GET", P>>}
 */
export function read(path, query = {}, { everyMs = 2000 } = {}) {
  return ask(path, query, everyMs);
}

/** Streams the swarm summary if the page has no view that does. Call after rendering the page. */
export function followSwarm() {
  if (!streaming()) ask("/waggle/v1/view/frame", {}, "stream");
}

/** Returns the swarm summary that matches the page's data, which may be past or paused. */
export function shownFrame() {
  return [...asked.values()].map((feed) => frameOf(feed.data)).find(Boolean) ?? connection.frame;
}

/** Closes the feeds that this render did not request. Call at the end of each render. */
export function closeUnusedFeeds() {
  for (const [key, feed] of feeds) if (!asked.has(key)) feed.running.abort();
  feeds = asked;
  asked = new Map();
}

/** Polls all feeds at once. Call after a change. */
export function refresh() {
  connection.changedAt = Date.now();
  for (const feed of feeds.values()) feed.wake();
}

/** @param {boolean} paused */
export function pause(paused) {
  connection.paused = paused;
  for (const feed of feeds.values()) if (!paused && feed.held) feed.take(feed.held);
  redraw();
}

const restart = () => feeds.forEach((feed) => feed.run());
sessionEvents.addEventListener("begun", restart);

let hideTimer = 0;
document.addEventListener("visibilitychange", () => {
  clearTimeout(hideTimer);
  if (document.hidden)
    hideTimer = setTimeout(() => feeds.forEach((feed) => feed.running.abort()), HIDDEN_MS);
  else for (const feed of feeds.values()) if (feed.running.signal.aborted) feed.run();
});
// Timers do not run in the back/forward cache, so release the connections now.
addEventListener("pagehide", () => feeds.forEach((feed) => feed.running.abort()));
