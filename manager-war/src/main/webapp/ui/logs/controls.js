// The controls of a log's range and search, and the notes on what its result lacks.
import { html, nothing } from "../lit.js";
import { button, choice, notice } from "../parts/controls.js";
import { formDialog } from "../parts/dialog.js";
import { Invalid } from "../parts/form.js";
import { count, number, text } from "../parts/text.js";
import { dateTime, local } from "../parts/time.js";
import { setQuery } from "../router.js";
import { MAX_LINES } from "./lines.js";
import { chooser, iso, PRESETS, wantedBy } from "./range.js";

/** @typedef {import("./range.js").Wanted} Wanted */

const AROUND = [
  ["", "Only matches"],
  ...[3, 10, 50].map((n) => [`${n}`, `${count(n, "line")} around`]),
];

/** @param {string} label @param {boolean} on @param {(on: boolean) => void} set */
export const check = (label, on, set) =>
  html`<label class="log-check"
    ><input type="checkbox" .checked=${on} @change=${() => set(!on)} />${label}</label
  >`;

/** @param {Wanted} wanted */
function chooseRange({ since, until }) {
  const type = "datetime-local";
  const value = (/** @type {string} */ time) => time && local(Date.parse(time));
  formDialog({
    title: "Choose a range",
    confirm: "Show",
    intro: "Times are in this browser's zone.",
    fields: [
      { name: "From", label: "From", type, value: value(since), hint: "Empty for all kept lines." },
      {
        name: "Until",
        label: "Until",
        type,
        value: value(until),
        hint: "Empty to follow new lines.",
      },
    ],
    submit: async ({ From = "", Until = "" }) => {
      if (Date.parse(From) >= Date.parse(Until))
        throw new Invalid("Until", "Until must be later than From.");
      setQuery({
        since: From ? iso(Date.parse(From)) : "all",
        until: Until && iso(Date.parse(Until)),
      });
    },
  });
}

/** @param {Wanted} wanted @param {import("../router.js").Query} query */
export function rangeControls(wanted, query) {
  const hasNewest = !wantedBy({ ...query, since: "", until: "" }, wanted).range;
  const options = [
    ...(hasNewest ? [["", "Newest lines"]] : []),
    ...[...PRESETS].map(([key, { now, past }]) => [key, query.at ? past : now]),
    ...(wanted.range === "own" ? [["own", "Own range"]] : []),
  ];
  return html`${choice("Range", "since", options, wanted.range, { until: undefined })}
  ${button("From, until", () => chooseRange(wanted), { icon: "clock" })}`;
}

/** @param {Wanted} wanted */
export const searchOptions = ({ grep, matchCase }) =>
  grep
    ? html`${choice("Lines around a match", "around", AROUND)}
      ${check("Match case", matchCase, (on) => setQuery({ case: on ? "1" : "" }))}`
    : nothing;

/** @param {import("./search.js").LogSearch} search @param {() => void} again */
export function notes({ warnings, lines, wanted }, again) {
  if (!warnings.size && !lines.trimmed) return nothing;
  const first = lines.all[0]?.time ?? "";
  const earlier = () => setQuery({ since: wanted.since || "all", until: first });
  const off = first === wanted.until ? "All these lines have the same time. Use the search." : "";
  const more = html`<p>
      This range has more than ${number(MAX_LINES)} lines. These are the last, from
      ${dateTime(first)}. Narrow the range or the search, or choose a ${chooser(wanted)}.
    </p>
    ${button("Earlier lines", earlier, { off })}`;
  const missing = html`<p>${[...warnings].map((one) => html`${text(one)}. `)}</p>
    ${button("Read again", again)}`;
  return html`<div class="log-notes stack">
    ${warnings.size ? notice("warn", missing) : nothing}
    ${lines.trimmed ? notice("off", more) : nothing}
  </div>`;
}
