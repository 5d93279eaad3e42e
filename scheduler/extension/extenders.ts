import { errorMessage } from "../../base/errors.ts";
import { asRecord, getPath, items, text } from "../../api/json_value.ts";
import { encodeJsonBody } from "../../client/wire.ts";
import { abortAfter } from "../../platform/async/mod.ts";
import type { Http, HttpClient, Log, Platform, Timers } from "../../platform/mod.ts";
import type { BindPlugin } from "../binding/plugin.ts";
import type { ExtenderResult, NodeInfo, PodInfo } from "../core/node_info.ts";
import type { ExtenderSettings } from "../plugins/settings.ts";

export interface ExtenderDeps extends Pick<Platform, "clock" | "reportPause"> {
  readonly http: Pick<Http, "client">;
  readonly timers: Timers;
  readonly log: Log;
}

const schedulingVerbs = ["filterVerb", "prioritizeVerb", "preemptVerb"] as const;
type Verb = typeof schedulingVerbs[number] | "bindVerb";
type Extender = ExtenderSettings & { readonly client: HttpClient };

const defaultTimeoutMs = 5_000;
/** Scales extender scores (0-10) to 0-100. Larger ones are accepted, as upstream, but totals must fit in an int32. */
const scoreFactor = 10;
const scoreMax = 2 ** 30;

/** The client for HTTP scheduler extenders, using kube-scheduler's protocol (`k8s.io/kube-scheduler/extender/v1`). */
export class Extenders {
  readonly #all: readonly Extender[];
  readonly #deps: ExtenderDeps;

  constructor(settings: readonly ExtenderSettings[], deps: ExtenderDeps) {
    this.#all = settings.map((each) => ({ ...each, client: deps.http.client({ tls: each.tlsConfig ?? {} }) }));
    this.#deps = deps;
  }

  close(): void {
    for (const { client } of this.#all) client.close();
  }

  haveAdviceOn(pod: PodInfo): boolean {
    return schedulingVerbs.some((verb) => this.#extendersFor(verb, pod).length > 0);
  }

  /** Filters and scores the nodes that passed our plugins. @throws if a filter that is not `ignorable` fails */
  async advise(pod: PodInfo, nodes: readonly NodeInfo[]): Promise<ExtenderResult> {
    const rejected = new Map<string, string>();
    const remaining = () => nodes.filter(({ name }) => !rejected.has(name));
    for (const extender of this.#extendersFor("filterVerb", pod)) {
      if (remaining().length === 0) break;
      const answer = await this.#call(extender, "filterVerb", argsOf(extender, pod, remaining()), extender.ignorable);
      if (answer === undefined) continue;
      const listed = items(field(field(answer, "nodes"), "items")).map((node) => getPath(node, "metadata", "name"));
      const passedNames = new Set([...items(field(answer, "nodenames")), ...listed]);
      const reasons = new Map(
        ["failednodes", "failedandunresolvablenodes"].flatMap((name) => Object.entries(asRecord(field(answer, name)))),
      );
      for (const { name } of remaining()) {
        if (!passedNames.has(name)) {
          rejected.set(name, text(reasons.get(name)) || `node(s) were left out by ${extender.urlPrefix}`);
        }
      }
    }
    const scores = new Map(remaining().map(({ name }) => [name, 0]));
    const scorers = scores.size < 2 ? [] : this.#extendersFor("prioritizeVerb", pod);
    await Promise.all(scorers.map(async (extender) => {
      for (
        const each of items(await this.#call(extender, "prioritizeVerb", argsOf(extender, pod, remaining()), true))
      ) {
        const host = text(field(each, "host"));
        const score = Math.trunc(Number(field(each, "score")));
        const before = scores.get(host);
        if (before !== undefined && score > 0) {
          scores.set(host, Math.min(before + score * scoreFactor * (extender.weight ?? 1), scoreMax));
        }
      }
    }));
    return { refused: rejected, scores };
  }

  /** Returns the victims that the extenders approve, which may differ from `chosen`; null if they reject the node. */
  async victims(pod: PodInfo, node: NodeInfo, chosen: readonly PodInfo[]): Promise<readonly PodInfo[] | null> {
    let victims = chosen;
    for (const extender of this.#extendersFor("preemptVerb", pod)) {
      const { nodeCacheCapable, ignorable } = extender;
      const byNode = {
        [node.name]: {
          Pods: victims.map((each) => nodeCacheCapable ? { UID: each.uid } : each.pod),
          NumPDBViolations: 0,
        },
      };
      const args = { Pod: pod.pod, [nodeCacheCapable ? "NodeNameToMetaVictims" : "NodeNameToVictims"]: byNode };
      const answer = await this.#call(extender, "preemptVerb", args, ignorable);
      if (answer === undefined) continue;
      const named = items(field(field(field(answer, "nodenametometavictims"), node.name), "pods"));
      if (named.length === 0) return null;
      victims = named.flatMap((each) => node.pods.get(text(field(each, "uid"))) ?? []);
    }
    return victims;
  }

  readonly binder: BindPlugin = {
    name: "Extenders",
    bind: ({ pod, node }) => {
      const [extender] = this.#extendersFor("bindVerb", pod);
      const args = { PodName: pod.name, PodNamespace: pod.namespace, PodUID: pod.uid, Node: node };
      return extender &&
        this.#call(extender, "bindVerb", args, extender.ignorable).then((answer) => answer !== undefined);
    },
  };

  #extendersFor(verb: Verb, { pod: { spec } }: PodInfo): Extender[] {
    const asked = [...spec?.containers ?? [], ...spec?.initContainers ?? []]
      .flatMap(({ resources }) => Object.keys({ ...resources?.requests, ...resources?.limits }));
    return this.#all.filter(({ managedResources: managed = [], [verb]: path }) =>
      path && (managed.length === 0 || managed.some(({ name }) => asked.includes(name)))
    );
  }

  /** Calls an extender. If `mayFail` is set, returns undefined on failure instead of throwing. */
  async #call(extender: Extender, verb: Verb, args: object, mayFail = false): Promise<unknown> {
    const url = `${extender.urlPrefix.replace(/\/+$/, "")}/${extender[verb]}`;
    const timeoutMs = extender.httpTimeout || defaultTimeoutMs;
    const { clock, reportPause } = this.#deps;
    const startedAt = clock.monotonic();
    using deadline = abortAfter(this.#deps.timers, timeoutMs);
    try {
      const headers = { "content-type": "application/json" };
      const response = await extender.client.fetch(url, {
        method: "POST",
        headers,
        body: encodeJsonBody(args),
        signal: deadline.signal,
      });
      const body = await response.text();
      if (response.status !== 200) throw new Error(`code ${response.status}`);
      const answer: unknown = JSON.parse(body);
      if (field(answer, "error")) throw new Error(text(field(answer, "error")));
      return answer;
    } catch (cause) {
      const why = deadline.signal.aborted ? `no answer within ${timeoutMs} ms` : errorMessage(cause);
      const error = new Error(`failed ${extender[verb]} with extender at URL ${url}, ${why}`, { cause });
      if (!mayFail) throw error;
      return void this.#deps.log.warn("An ignorable extender failed and is skipped", { error: error.message });
    } finally {
      reportPause?.("extender", clock.monotonic() - startedAt);
    }
  }
}

function argsOf({ nodeCacheCapable }: Extender, { pod }: PodInfo, nodes: readonly NodeInfo[]): object {
  return nodeCacheCapable
    ? { Pod: pod, Nodes: null, NodeNames: nodes.map(({ name }) => name) }
    : { Pod: pod, Nodes: { metadata: {}, items: nodes.map(({ node }) => node) }, NodeNames: null };
}

/** Reads a field case-insensitively, as Go's JSON decoder does. */
function field(value: unknown, lowerCase: string): unknown {
  return Object.entries(asRecord(value)).find(([name]) => name.toLowerCase() === lowerCase)?.[1];
}
