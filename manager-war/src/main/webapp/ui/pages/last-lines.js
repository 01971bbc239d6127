// The last log lines of a failed task. They come from the log route, so its permissions apply.
import { asRefusal, open, url } from "../api.js";
import { html, nothing } from "../lit.js";
import { foldFrames } from "../logs/frames.js";
import { taskHref } from "../logs/range.js";
import { batches, plainText } from "../logs/reader.js";
import { text } from "../parts/text.js";
import { redraw } from "../redraw.js";

const LINES = 10;
/** A Java exception with its causes has hundreds of frames. */
const READ_LINES = 500;
const TIMEOUT_MS = 10_000;
const RETRY_MS = 5000;

/**
 * `again` is the time at which to request the same task's log again.
 * @typedef {{lines: string[], note: string, again: number}} Tail
 * @type {Tail & {service: string, task: import("../types.js").Ref} | undefined}
 */
let shown;
let reading = false;

/** @param {string} task @returns {Promise<Tail>} */
async function tail(task) {
  const query = { stdout: true, stderr: true, timestamps: true, details: true, tail: READ_LINES };
  try {
    const response = await open("GET", url(`/tasks/${task}/logs`, query), undefined, {
      signal: AbortSignal.timeout(TIMEOUT_MS),
      headers: { "X-Waggle-Read": "stale" },
    });
    const all = [];
    for await (const lines of batches(response)) all.push(...lines);
    const warning = all.find((line) => line.warning)?.text;
    if (warning) return { lines: [], note: warning, again: Date.now() + RETRY_MS };
    const lines = all.map((line) => plainText(line) + (line.cut ? " …" : ""));
    return { lines: foldFrames(lines).slice(-LINES), note: "It printed nothing.", again: Infinity };
  } catch (thrown) {
    const { status, message } = asRefusal(thrown);
    if (status === 404) return { lines: [], note: "The task has been removed.", again: Infinity };
    return { lines: [], note: message, again: Date.now() + RETRY_MS };
  }
}

/** @param {import("../types.js").Service} service @param {import("../types.js").Ref} [task] */
export function lastLines({ ID, Name }, task) {
  if (!task) return nothing;
  if (!reading && (shown?.task.ID !== task.ID || shown.again < Date.now())) {
    reading = true;
    tail(task.ID).then((read) => {
      shown = { ...read, service: ID, task };
      reading = false;
      redraw();
    });
  }
  // Keep the previous failure's lines until the new ones arrive, to avoid flicker.
  const own = shown?.service === ID ? shown : undefined;
  return html`<section id="last-lines" class="card stack" aria-label="Last lines">
    <h2>Last lines of ${text((own?.task ?? task).Name)} before it failed</h2>
    ${own?.lines.length ? html`<pre tabindex="0">${own.lines.join("\n")}</pre>` : html`<p class="muted">${text(own?.note ?? "Reading…")}</p>`}
    <p class="small"><a href=${taskHref(Name, (own?.task ?? task).ID)}>Its whole log</a></p>
  </section>`;
}
