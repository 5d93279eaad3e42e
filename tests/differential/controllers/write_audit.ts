import { getPath, text } from "../../../api/json_value.ts";
import type { Transport } from "../../../client/mod.ts";

/** Two controllers may write the same thing, or one may after a conflict; more is a controller that never agrees. */
const unchangedWritesMax = 2;

/** Notices writes of our controllers that the apiserver finds invalid, and those that change nothing, again and again. */
export class WriteAudit {
  /** Each names the request's path. */
  readonly faults = new Set<string>();
  readonly #versions = new Map<string, { readonly version: string; unchanged: number }>();

  wrap(transport: Transport): Transport {
    return async (path, init) => {
      const response = await transport(path, init);
      if (init.method === "GET" || init.method === "DELETE") return response;
      const body = await response.text();
      this.#judge(`${init.method} ${path}`, response.status, JSON.parse(body));
      return new Response(body, { status: response.status, headers: response.headers });
    };
  }

  #judge(request: string, code: number, body: unknown): void {
    const message = text(getPath(body, "message"));
    // A uid in a patch is its precondition. One scenario compares the refusal of a ReplicaSet's overlong name.
    const isExpected = /metadata\.uid|^ReplicaSet\.apps "a{250}-/.test(message);
    if (code === 400 || (code === 422 && !isExpected)) this.faults.add(`${request}: ${message}`);
    if (code !== 200) return;
    const version = text(getPath(body, "metadata", "resourceVersion"));
    const last = this.#versions.get(request);
    if (last?.version !== version) this.#versions.set(request, { version, unchanged: 0 });
    else if (++last.unchanged > unchangedWritesMax) this.faults.add(`${request}: repeated, and changes nothing`);
  }
}
