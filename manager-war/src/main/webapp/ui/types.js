// The types of the API. `.ci/lint-ui` generates "#openapi" from the managers' OpenAPI document.

/** @typedef {import("#openapi").components["schemas"]} Schemas */
/** @typedef {import("#openapi").paths} Paths */
/** @typedef {Schemas["Views"]} Views */

/**
 * "a/{id}?q" is ["a", string].
 * @template P
 * @typedef {P extends `${infer Path}?${string}` ? Segments<Path>
 *   : P extends `${infer First}/${infer Rest}` ? [...Segments<First>, ...Segments<Rest>]
 *   : P extends `{${string}}` ? [string] : [P]} Segments
 */

/**
 * Looks up a path in a table with keys like "services/{id}". An exact key wins.
 * @template Table, P
 * @typedef {P extends keyof Table ? Table[P]
 *   : {[K in keyof Table]: Segments<P> extends Segments<K> ? Table[K] : never}[keyof Table]} Match
 */

/** @template T @typedef {T extends {content: {"application/json": infer Body}} ? Body : never} Json */
/** @template T, K @typedef {T extends unknown ? T[K & keyof T] : never} Member */
/** Turns `never` into `unknown`, because `never` would pass every type check. @template T @typedef {[T] extends [never] ? unknown : T} Known */
/** @template {string} M @template P @typedef {Member<Match<Paths, P>, Lowercase<M>>} Operation */

/**
 * The answer to a method and a path.
 * @template {string} M @template P
 * @typedef {Known<Json<Member<Member<Operation<M, P>, "responses">, 200 | 201>>>} Answer
 */

/** A request may leave out any field. @template T @typedef {T extends object ? {[K in keyof T]?: Sent<T[K]>} : T} Sent */
/** The request body of a POST to a path. @template P @typedef {Sent<Known<Json<Member<Operation<"POST", P>, "requestBody">>>>} Body */

/**
 * A view by its name, now or in the past.
 * @template N
 * @typedef {Known<Match<Views, N>> & Answer<"GET", "/waggle/v1/past/{view}">} View
 */
/** @template {Exclude<keyof Views, "frame">} N @typedef {Views[N]["Rows"][number]} Row */

/** @typedef {Views["frame"]["Frame"]} Frame */
/** @typedef {Frame["Health"]} Health */
/** @typedef {Row<"services">} Service */
/** @typedef {Row<"tasks">} Task */
/** @typedef {Row<"nodes">} SwarmNode */
/** @typedef {Pick<Service, "ID" | "Name">} Ref */
/** @typedef {Answer<"POST", "/waggle/v1/plan">} Plan */
/** @typedef {Answer<"POST", "/waggle/v1/stacks/{stack}/plan">["Stack"]} StackPlan */

export {};
