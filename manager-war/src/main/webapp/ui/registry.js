// The pages of the console, in the order of the navigation, and the places where one adds to another.
import { clock } from "./frame/clock.js";
import { definitionTab } from "./pages/definition.js";
import { historyPage, historyTab } from "./pages/history.js";
import { logsTab } from "./pages/logs.js";
import { networksPage } from "./pages/networks.js";
import { nodesPage } from "./pages/nodes.js";
import { overviewPage } from "./pages/overview.js";
import { configsPage, secretsPage } from "./pages/payloads.js";
import { createService } from "./pages/service-create.js";
import { servicesPage } from "./pages/services.js";
import { settingsPage } from "./pages/settings.js";
import { stacksPage } from "./pages/stacks.js";

/** @typedef {import("./router.js").Route} Route */
/** @typedef {import("./session.js").Role} Role */

/**
 * `count` names one of the frame's counts.
 * @type {{path: string, title: string, icon: import("./parts/icons.js").IconName, count?: string,
 *   role?: Role, draw: (route: Route) => unknown}[]}
 */
export const PAGES = [
  { path: "", title: "Overview", icon: "layout-dashboard", draw: overviewPage },
  { path: "services", title: "Services", icon: "boxes", count: "Services", draw: servicesPage },
  { path: "nodes", title: "Nodes", icon: "server", count: "Nodes", draw: nodesPage },
  { path: "stacks", title: "Stacks", icon: "layers", count: "Stacks", draw: stacksPage },
  { path: "networks", title: "Networks", icon: "network", count: "Networks", draw: networksPage },
  { path: "secrets", title: "Secrets", icon: "key-round", count: "Secrets", draw: secretsPage },
  { path: "configs", title: "Configs", icon: "file-text", count: "Configs", draw: configsPage },
  { path: "history", title: "History", icon: "history", draw: historyPage },
  { path: "settings", title: "Settings", icon: "settings", draw: settingsPage },
];

/**
 * The tabs of a service after its tasks.
 * @type {{path: string, title: string, role?: Role,
 *   draw: (route: Route, service: import("./types.js").Service) => unknown}[]}
 */
export const SERVICE_TABS = [
  { path: "logs", title: "Logs", draw: logsTab },
  { path: "history", title: "History", draw: historyTab },
  { path: "definition", title: "Definition", role: "administrator", draw: definitionTab },
];

/** Buttons in the head of the list of services. @type {(() => unknown)[]} */
export const SERVICE_ACTIONS = [createService];

/** @type {{clock?: () => unknown}} */
export const SLOTS = { clock };
