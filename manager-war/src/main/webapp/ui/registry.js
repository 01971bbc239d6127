// The pages of the console, in the order of the navigation.
import { historyPage } from "./pages/history.js";
import { networksPage } from "./pages/networks.js";
import { nodesPage } from "./pages/nodes.js";
import { overviewPage } from "./pages/overview.js";
import { configsPage, secretsPage } from "./pages/payloads.js";
import { servicesPage } from "./pages/services.js";
import { settingsPage } from "./pages/settings.js";
import { stacksPage } from "./pages/stacks.js";
import { volumesPage } from "./pages/volumes.js";
import { usagePage } from "./usage/ranking.js";

/** @typedef {import("./router.js").Route} Route */
/** @typedef {import("./session.js").Role} Role */

/**
 * `count` names one of the frame's counts.
 * @type {{path: string, title: string, icon: import("./parts/icons.js").IconName,
 *   count?: keyof import("./types.js").Frame["Counts"], role?: Role, draw: (route: Route) => unknown}[]}
 */
export const PAGES = [
  { path: "", title: "Overview", icon: "layout-dashboard", draw: overviewPage },
  { path: "services", title: "Services", icon: "boxes", count: "Services", draw: servicesPage },
  { path: "nodes", title: "Nodes", icon: "server", count: "Nodes", draw: nodesPage },
  { path: "stacks", title: "Stacks", icon: "layers", count: "Stacks", draw: stacksPage },
  { path: "networks", title: "Networks", icon: "network", count: "Networks", draw: networksPage },
  { path: "volumes", title: "Volumes", icon: "database", role: "administrator", draw: volumesPage },
  { path: "secrets", title: "Secrets", icon: "key-round", count: "Secrets", draw: secretsPage },
  { path: "configs", title: "Configs", icon: "file-text", count: "Configs", draw: configsPage },
  { path: "usage", title: "Usage", icon: "chart-line", draw: usagePage },
  { path: "history", title: "History", icon: "history", draw: historyPage },
  { path: "settings", title: "Settings", icon: "settings", draw: settingsPage },
];
