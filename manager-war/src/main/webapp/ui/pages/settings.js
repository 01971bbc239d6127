// The settings page: swarm settings, the managers' versions, and access.
import { request } from "../api.js";
import { html, nothing } from "../lit.js";
import { read, view } from "../live.js";
import { command } from "../parts/command.js";
import { action, notice, pageHead } from "../parts/controls.js";
import { formDialog } from "../parts/dialog.js";
import { loaded } from "../parts/states.js";
import { table } from "../parts/table.js";
import { bytes, capital, count, number, titled } from "../parts/text.js";
import { dateTime } from "../parts/time.js";
import { toast } from "../parts/toast.js";
import { may } from "../session.js";
import { clients, endAll, invite, sessions } from "./access.js";

/** @typedef {import("../types.js").SwarmNode} SwarmNode */

const SETTINGS = "/waggle/v1/settings";
const SECOND = 1e9;
const MINUTE = 60 * SECOND;
const DAY = 1440 * MINUTE;
const MB = 2 ** 20;

/** @param {string} title @param {string} about @param {unknown} content */
const setting = (title, about, content) =>
  html`<section class="setting">
    <div>
      <h2>${title}</h2>
      <p class="muted">${about}</p>
    </div>
    <div class="stack">${content}</div>
  </section>`;

/** @param {number} seconds */
const period = (seconds) =>
  seconds % 60
    ? count(seconds, "second")
    : seconds % 3600
      ? count(seconds / 60, "minute")
      : seconds % 86_400
        ? count(seconds / 3600, "hour")
        : count(seconds / 86_400, "day");

/** @param {number} seconds */
function changeGrace(seconds) {
  formDialog({
    title: "Change the grace period",
    confirm: "Save",
    fields: [
      {
        name: "Grace",
        label: "Seconds",
        type: "number",
        min: 5,
        required: true,
        value: seconds,
        hint: "From 5 seconds to 24 hours (86400).",
      },
    ],
    fieldOf: (message) => (/grace/i.test(message) ? "Grace" : undefined),
    submit: async ({ Grace }) => {
      await request("POST", SETTINGS, { Grace: Math.round(Number(Grace) * SECOND) });
      toast("Saved the grace period");
    },
  });
}

const grace = () =>
  loaded(read(SETTINGS), ({ Grace }) => {
    const seconds = Grace / SECOND;
    return html`<div class="card value">
      <div>
        <strong id="grace">${period(seconds)}</strong>
        <p class="muted">${period(10 * seconds)} for a node that was stopped or is restarting.</p>
      </div>
      ${action("Change", () => changeGrace(seconds), { role: "administrator", of: "the grace period" })}
    </div>`;
  });

/** @param {string} name @param {string} label @param {boolean} on @returns {import("../parts/form.js").Field} */
const onOrOff = (name, label, on) => ({
  name,
  label,
  type: "select",
  options: [
    ["off", "Off"],
    ["on", "On"],
  ],
  value: on ? "on" : "off",
});

/** @param {boolean} on */
function changeRebalance(on) {
  formDialog({
    title: "Change rebalancing",
    confirm: "Save",
    intro: "A move starts the new task before it stops the old one.",
    fields: [onOrOff("Rebalance", "Rebalancing", on)],
    submit: async ({ Rebalance }) => {
      await request("POST", SETTINGS, { Rebalance: Rebalance === "on" });
      toast(`Rebalancing is ${Rebalance}`);
    },
  });
}

const rebalance = () =>
  loaded(
    read(SETTINGS),
    ({ Rebalance }) =>
      html`<div class="card value">
        <div>
          <strong id="rebalance">${Rebalance ? "On" : "Off"}</strong>
          <p class="muted">A service's label <code>dev.waggle.rebalance</code> overrides this.</p>
        </div>
        ${action("Change", () => changeRebalance(Rebalance), { role: "administrator", of: "rebalancing" })}
      </div>`,
  );

/** @param {boolean} on */
function changeIpv6(on) {
  formDialog({
    title: "Change IPv6",
    confirm: "Save",
    intro: "Check each machine's firewall first: its IPv4 rules do not apply to IPv6.",
    fields: [onOrOff("IPv6", "IPv6", on)],
    submit: async ({ IPv6 }) => {
      await request("POST", SETTINGS, { IPv6: IPv6 === "on" });
      toast(`IPv6 is ${IPv6}`);
    },
  });
}

const ipv6 = () =>
  loaded(
    read(SETTINGS),
    ({ IPv6 }) =>
      html`<div class="card value">
        <div>
          <strong id="ipv6">${IPv6 ? "On" : "Off"}</strong>
          <p class="muted">Tasks see an IPv6 client's address only if ingress has IPv6.</p>
        </div>
        ${action("Change", () => changeIpv6(IPv6), { role: "administrator", of: "IPv6" })}
      </div>`,
  );

/** @param {boolean} on */
function changeEncryption(on) {
  formDialog({
    title: "Change encryption",
    confirm: "Save",
    intro: "A node without WireGuard gets no task of an encrypted network.",
    fields: [onOrOff("Encrypt", "Encryption", on)],
    submit: async ({ Encrypt }) => {
      await request("POST", SETTINGS, { Encrypt: Encrypt === "on" });
      toast(`Encryption is ${Encrypt}`);
    },
  });
}

const encryption = () =>
  loaded(
    read(SETTINGS),
    ({ Encrypt }) =>
      html`<div class="card value">
        <div>
          <strong id="encrypt">${Encrypt ? "On" : "Off"}</strong>
          <p class="muted">Networks that exist stay as they are.</p>
        </div>
        ${action("Change", () => changeEncryption(Encrypt), { role: "administrator", of: "encryption" })}
      </div>`,
  );

/** @param {boolean} on @param {number} minutes */
function changeCleanup(on, minutes) {
  formDialog({
    title: "Change the image clean-up",
    confirm: "Save",
    fields: [
      onOrOff("Cleanup", "Clean-up", on),
      {
        name: "After",
        label: "Minutes without use",
        type: "number",
        min: 1,
        required: true,
        value: minutes,
        hint: "A day has 1440, a week 10080.",
      },
    ],
    fieldOf: (message) => (/CleanupAfter/.test(message) ? "After" : undefined),
    submit: async ({ Cleanup, After }) => {
      await request("POST", SETTINGS, {
        Cleanup: Cleanup === "on",
        CleanupAfter: Math.round(Number(After) * MINUTE),
      });
      toast("Saved the image clean-up");
    },
  });
}

const cleanup = () =>
  loaded(
    read(SETTINGS),
    ({ Cleanup, CleanupAfter }) =>
      html`<div class="card value">
        <div>
          <strong id="cleanup"
            >${Cleanup ? `After ${period(CleanupAfter / SECOND)} without use` : "Off"}</strong
          >
          <p class="muted">A node's label <code>dev.waggle.cleanup</code> overrides this.</p>
        </div>
        ${action("Change", () => changeCleanup(Cleanup, CleanupAfter / MINUTE), { role: "administrator", of: "the image clean-up" })}
      </div>`,
  );

/** @param {boolean} on @param {number} days @param {number} megabytes */
function changeKeptLogs(on, days, megabytes) {
  formDialog({
    title: "Change the kept logs",
    confirm: "Save",
    intro: "Off deletes all kept lines. A lower limit deletes those beyond it.",
    fields: [
      onOrOff("KeepLogs", "Keep logs", on),
      {
        name: "LogsMaxAge",
        label: "Days",
        type: "number",
        required: true,
        value: days,
        hint: "At most 365. Half a day is 0.5.",
      },
      {
        name: "LogsMaxSize",
        label: "MB on each node",
        type: "number",
        min: 1,
        required: true,
        value: megabytes,
      },
    ],
    submit: async ({ KeepLogs, LogsMaxAge, LogsMaxSize }) => {
      await request("POST", SETTINGS, {
        KeepLogs: KeepLogs === "on",
        LogsMaxAge: Math.round((Number(LogsMaxAge) * DAY) / SECOND) * SECOND,
        LogsMaxSize: Math.round(Number(LogsMaxSize) * MB),
      });
      toast("Saved the settings of kept logs");
    },
  });
}

const keptLogs = () =>
  loaded(
    read(SETTINGS),
    ({ KeepLogs, LogsMaxAge, LogsMaxSize }) =>
      html`<div class="card value">
        <div>
          <strong id="kept-logs"
            >${KeepLogs ? `For ${period(LogsMaxAge / SECOND)}, at most ${bytes(LogsMaxSize)} on each node` : "Off"}</strong
          >
          <p class="muted">They are lost with their machine.</p>
        </div>
        ${action("Change", () => changeKeptLogs(KeepLogs, LogsMaxAge / DAY, LogsMaxSize / MB), { role: "administrator", of: "the kept logs" })}
      </div>`,
  );

const reach = () =>
  loaded(
    read("/waggle/v1/past/reach", {}, { everyMs: 30_000 }),
    ({ Since, MaxRows, MaxDays }) =>
      html`<div class="card">
        <strong>${Since ? `Since ${dateTime(Since)}` : "Nothing recorded yet"}</strong>
        <p class="muted">
          It keeps up to ${number(MaxRows)} rows, for up to ${count(MaxDays, "day")}.
        </p>
      </div>`,
  );

/** @type {import("../parts/table.js").Column<SwarmNode>[]} */
const MANAGER_COLUMNS = [
  {
    title: "Name",
    cell: ({ Name }) => html`<span class="object-name">${titled(Name)}</span>`,
  },
  { title: "Role", size: "s", cell: ({ Role }) => capital(Role) },
  {
    title: "Version",
    size: "m",
    cell: ({ Waggle }) => titled(Waggle ?? "–"),
  },
  { title: "Engine", size: "s", wide: true, cell: ({ Engine }) => titled(Engine ?? "–") },
];

function managers() {
  const { data, error } = view("nodes", { sort: "role", limit: "20" });
  const Rows = data?.Rows.filter(({ Role }) => Role !== "worker") ?? [];
  const versions = new Set(Rows.flatMap(({ Waggle }) => Waggle ?? []));
  const mixed = versions.size > 1 || versions.has("unknown");
  return html`${table({
    label: "Managers",
    source: { data: data && { Rows }, error },
    columns: MANAGER_COLUMNS,
    empty: { icon: "server", title: "No managers" },
  })}
  ${mixed ? notice("warn", "The managers run different versions. Finish the upgrade.") : nothing}`;
}

const access = () =>
  html`${setting(
    "Sessions",
    "Who is signed in to the console, and the links that nobody has opened yet.",
    html`${sessions()}
      <div class="row">
        ${action("Invite", invite, { icon: "plus" })}
        ${action("End all sessions", endAll, { danger: true })}
      </div>`,
  )}
  ${setting(
    "Remote clients",
    "Certificates that let docker reach the swarm from other machines.",
    clients(),
  )}`;

/** @param {import("../router.js").Route} route */
export function settingsPage({ query }) {
  return html`${pageHead("Settings")}
  ${query.at ? notice("past", "Only the managers are shown as they were. The rest is as it is now.") : nothing}
  ${setting(
    "Grace period",
    "How long the swarm waits for a silent node whose machine is alive. Then its tasks move.",
    grace(),
  )}
  ${setting("Rebalancing", "Moves tasks to nodes that have fewer, for each service where that is safe.", rebalance())}
  ${setting("Image clean-up", "Nodes remove images that they have pulled and that no service needs.", cleanup())}
  ${setting("Kept logs", "Nodes keep a task's output after they have removed its container.", keptLogs())}
  ${setting("IPv6", "Published ports answer on IPv6, on each node that has such an address.", ipv6())}
  ${setting("Encryption", "Deploys create encrypted networks.", encryption())}
  ${setting("Managers", "Each manager's version, compared with the one that serves this page.", managers())}
  ${setting("History", "How far the history of this manager reaches back.", reach())}
  ${may("administrator") ? access() : nothing}
  ${setting(
    "Docker's settings",
    "Task history, certificate expiry, heartbeat and autolock. Change them on a manager.",
    command("docker swarm update --task-history-limit 5"),
  )}`;
}
