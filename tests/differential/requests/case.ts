import { getPath, items, text } from "../../../api/json_value.ts";
import type { ApiRequest, ApiResponse, Server } from "../servers.ts";

/** Cases run concurrently: each reads, makes a dry run, or writes objects of its own in `scratch`. */
export interface Case {
  readonly name: string;
  run(server: Server): Promise<ApiResponse>;
}

type Headers = Readonly<Record<string, string>>;

export const patchTypes = {
  json: { "content-type": "application/json-patch+json" },
  merge: { "content-type": "application/merge-patch+json" },
  strategic: { "content-type": "application/strategic-merge-patch+json" },
  apply: { "content-type": "application/apply-patch+yaml" },
} as const;

export function request(method: string, path: string, body?: unknown, headers: Headers = {}): ApiRequest {
  return { method, path, body, headers };
}

function describe({ method, path, body, headers }: ApiRequest): string {
  const text = body === undefined ? "" : typeof body === "string" ? body : JSON.stringify(body);
  const parts = [method, path.replace(/^\/api.*\/namespaces\/requests[^/]*\//, ""), ...Object.values(headers ?? {})];
  return [...parts, text.slice(0, 240)].join(" ").trim();
}

export function single(method: string, path: string, body?: unknown, headers?: Headers): Case {
  return sequence(request(method, path, body, headers));
}

/** Compares the last response. `$UID`, `$VERSION` and `$CONTINUE` stand for those of the response before. */
export function sequence(first: ApiRequest, ...rest: readonly ApiRequest[]): Case {
  return {
    name: [first, ...rest].slice(-3).map(describe).join(" THEN "),
    async run(server) {
      let response = await server.send(first);
      for (const next of rest) response = await server.send(filledIn(next, response));
      return response;
    },
  };
}

function filledIn(next: ApiRequest, { body }: ApiResponse): ApiRequest {
  const value = (name: string) => text(getPath(body, "metadata", name));
  return JSON.parse(
    JSON.stringify(next).replaceAll("$UID", value("uid")).replaceAll("$VERSION", value("resourceVersion"))
      .replaceAll("$CONTINUE", value("continue")),
  );
}

/** Compares only `part` of a successful response. */
export function only(part: (body: unknown) => unknown, { name, run }: Case): Case {
  return {
    name,
    async run(server) {
      const response = await run(server);
      return response.code < 400 ? { ...response, body: part(response.body) } : response;
    },
  };
}

export function named(name: string, { run }: Case): Case {
  return { name, run };
}

/** The names in a list. */
export function names(list: unknown): unknown {
  return items(getPath(list, "items")).map((item) => getPath(item, "metadata", "name"));
}

/** Every `name=value`. */
export function parameters(values: Readonly<Record<string, readonly string[]>>): string[] {
  return Object.entries(values).flatMap(([name, all]) => all.map((value) => `${name}=${encodeURIComponent(value)}`));
}

/** Every query with one value of each parameter; `undefined` leaves the parameter out. */
export function combinations(values: Readonly<Record<string, readonly (string | undefined)[]>>): string[] {
  return Object.entries(values).reduce<string[][]>(
    (queries, [name, all]) =>
      queries.flatMap((query) => all.map((value) => value === undefined ? query : [...query, `${name}=${value}`])),
    [[]],
  ).map((query) => query.join("&"));
}
