// The overview's list of scheduled jobs, such as backups, and the swarm's own last backup.
import { html, nothing } from "../lit.js";
import { view } from "../live.js";
import { runHref } from "../logs/range.js";
import { mark } from "../parts/mark.js";
import { table } from "../parts/table.js";
import { count, titled } from "../parts/text.js";
import { ago, until } from "../parts/time.js";
import { href, route } from "../router.js";

const MAX_JOBS = 10;

/** @param {string | undefined} success @param {string | undefined} overdue */
function lastSuccess(success, overdue) {
  const age = success ? ago(success) : "None known";
  return overdue && Date.parse(overdue) < Date.now() ? mark("warn", html`${age}, overdue`) : age;
}

/** @param {string} address @param {unknown} content */
const toLogs = (address, content) =>
  html`<a class="link" href=${address} title="Show its logs">${content}</a>`;

/** @type {import("../parts/table.js").Column<import("../types.js").Row<"jobs">>[]} */
const COLUMNS = [
  {
    title: "Job",
    cell: ({ Name, Health }) =>
      mark(Health, html`<a href=${href(["services", Name])}>${titled(Name)}</a>`),
  },
  {
    title: "Last backup or run",
    size: "m",
    cell: ({ LastSuccess, Overdue }) => lastSuccess(LastSuccess, Overdue),
  },
  {
    title: "Last verified",
    size: "m",
    cell: ({ Name, Verified }) => {
      if (!Verified) return ago(undefined);
      return Verified.FailedAt
        ? mark("bad", toLogs(runHref(Name, undefined, Verified.FailedAt), "Failed"))
        : lastSuccess(Verified.LastSuccess, Verified.Overdue);
    },
  },
  {
    title: "Last failure",
    size: "m",
    cell: ({ Name, LastFailure, LastFailureDue }) =>
      LastFailure
        ? toLogs(runHref(Name, LastFailureDue, LastFailure), ago(LastFailure))
        : ago(undefined),
  },
  {
    title: "Next run",
    size: "m",
    cell: ({ Running, NextRun }) =>
      Running ? "Runs now" : NextRun ? until(NextRun) : "Only by hand",
  },
];

export function scheduledJobs() {
  if (route().query.at) return nothing;
  const source = view("jobs", { limit: String(MAX_JOBS) });
  if (!source.data?.Frame.Counts.Services) return nothing;
  const { Rows, Window, SwarmBackup } = source.data;
  const more = Window.Total - Rows.length;
  return html`<section id="jobs" class="section">
    <h2>Backups and scheduled jobs</h2>
    ${Rows.length ? table({ label: "Scheduled jobs", source, columns: COLUMNS, empty: { icon: "clock", title: "No jobs" } }) : nothing}
    <p class="more muted">
      ${more ? html`<a href=${href(["services"])}>${count(more, "more job")}</a>.` : nothing}
      ${Rows.length ? nothing : "No job has a schedule."}
      ${
        SwarmBackup
          ? html`The swarm's own state was backed up ${ago(SwarmBackup)}.`
          : html`No backup of the swarm's own state is known: run <code>waggle backup FILE</code>.`
      }
    </p>
  </section>`;
}
