// Server-sent events by fetch: EventSource can neither send a header nor tell 401 from 503.
import { open, Refusal } from "./api.js";

/** A manager writes at least every 10 s. */
const SILENCE_MS = 15_000;

/**
 * Passes on each answer until the stream breaks or is aborted, and then throws.
 * @param {string} address @param {AbortSignal} signal @param {(answer: unknown) => void} take
 */
export async function follow(address, signal, take) {
  const silent = new AbortController();
  const watch = () => setTimeout(() => silent.abort(), SILENCE_MS);
  let timer = watch();
  try {
    const { body } = await open("GET", address, undefined, {
      signal: AbortSignal.any([signal, silent.signal]),
      headers: { Accept: "text/event-stream" },
    });
    const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let part; (part = await reader?.read()) && !part.done;) {
      clearTimeout(timer);
      timer = watch();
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
    clearTimeout(timer);
    silent.abort();
  }
}
