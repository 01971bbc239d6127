// The parts of the managers' answers that the frame and its pages read. OpenAPI has them all.

/** @typedef {"ok" | "busy" | "warn" | "bad" | "idle"} Health */
/** @typedef {{ID: string, Name: string}} Ref */
/** @typedef {{Reserved: number, Total: number, Text: string}} Amount */
/**
 * @typedef {{Swarm: string, Manager: string, Health: Health, Headline: string,
 *   Counts: Record<string, number>, Leaderless?: {Since: string, Text: string},
 *   Rehearsal?: string}} Frame
 * @typedef {Ref & {Stack?: string, Mode: string, Health: Health, Running: number, Wanted: number,
 *   Replicas?: number, Count: string, Image: string, Why?: string, RollBackTo?: string,
 *   Update?: {State: string, Done: number, Total: number, Text: string}, Ports: string[],
 *   Changed: string, ChangedBy?: string}} Service
 * @typedef {Ref & {Service: string, Slot: number, Health: Health, State: string, Node?: string,
 *   Image: string, Since: string, Why?: string, Chain?: string}} Task
 * @typedef {Ref & {Health: Health, Role: string, State: string, Cpu: Amount, Memory: Amount,
 *   Tasks: number}} NodeLoad
 * @typedef {NodeLoad & {Availability: string, Address?: string, Waggle?: string, Engine?: string,
 *   Platform?: string, Labels: string[], Why?: string, Since?: string}} SwarmNode
 * @typedef {Ref & {Before: number, After: number, Start: number, Stop: number, Fate?: string}} Shift
 * @typedef {{At: string, Summary: string[], Action: string, Destructive: boolean, Empty: boolean,
 *   Changes: {Type: string, Name: string, Action: string, Field?: string, From?: string, To?: string}[],
 *   ChangesTotal: number, Services: Shift[], ServicesTotal: number, Nodes: Shift[], NodesTotal: number,
 *   NodesExact: boolean, Waiting: {Text: string}[], Warnings: string[],
 *   Managers?: {Quorum: boolean, MayFail: number, Text: string},
 *   Versions: (Ref & {Type: string, Version: number})[]}} Plan
 */

export {};
