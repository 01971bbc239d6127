// Server-sent events by fetch: EventSource can neither send a header nor tell 401 from 503.
import { open, Refusal } from "./api.js";

const TICK_MS = 500;
/** A manager may take a while to send the first event. After that, it sends one each second. */
const FIRST_TICKS = 30;
const SILENT_TICKS = 7;

/**
 * Passes on each answer until the stream breaks or is aborted, and then throws.
 * @param {string} address @param {AbortSignal} signal @param {(answer: unknown) => void} take
 */
export async function follow(address, signal, take) {
  const silent = new AbortController();
  // Count ticks, so that time in which this tab was busy or asleep does not cause a timeout.
  let left = FIRST_TICKS;
  const timer = setInterval(() => --left || silent.abort(), TICK_MS);
  try {
    const { body } = await open("GET", address, undefined, {
      signal: AbortSignal.any([signal, silent.signal]),
      headers: { Accept: "text/event-stream" },
    });
    const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let part; (part = await reader?.read()) && !part.done;) {
      left = SILENT_TICKS;
      const events = (rest + part.value).split("\n\n");
      rest = events.pop() ?? "";
      for (const event of events) {
        // Not ".": users' text may hold the Unicode line separators, which JSON does not escape.
        const data = /(?:^|\n)data: ?([^\n]*)/.exec(event)?.[1];
        if (!data) continue;
        const answer = JSON.parse(data);
        if (event.startsWith("event: error")) throw new Refusal(answer.Status, answer.message);
        take(answer);
      }
    }
    throw new Error("the stream has ended");
  } finally {
    clearInterval(timer);
    silent.abort();
  }
}
