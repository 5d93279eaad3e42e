/** Plays one story on one side, and says what each request did. */
import { getPath, items, type Json, text } from "../../../api/json_value.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import type { ApiResponse } from "../servers.ts";
import { core, post, rbac, tokenSpecs } from "./fixtures.ts";
import { quota } from "./limits.ts";
import { admission, configuration, configurations, webhook } from "./policies.ts";
import type { Call, Carrier, Side } from "./sides.ts";
import type { Step, Story } from "./story.ts";
import type { RecordingWebhook, Review } from "./webhook.ts";

export interface Outcome {
  readonly response: ApiResponse;
  readonly reviews: readonly Review[];
  /** After a write that is no dry run: the object that it was about, and the use of each quota. */
  readonly state?: Json;
}

const probeWait = { intervalMs: 50, timeoutMs: 60_000 };

export function changesState({ method, path, body }: Call): boolean {
  return method !== "GET" && !path.includes("dryRun") && getPath(body, "dryRun") === undefined && body !== undefined &&
    !/\/(token|selfsubjectreviews)\b/.test(path);
}

export class Player {
  readonly #side: Side;
  readonly #webhook: RecordingWebhook;
  readonly #namespace: string;
  /** The values of `$UID(...)` and `$TOKEN(...)`, which each side has its own of. */
  readonly #values = new Map<string, string>();

  constructor(side: Side, webhook: RecordingWebhook, namespace: string) {
    this.#side = side;
    this.#webhook = webhook;
    this.#namespace = namespace;
  }

  /** Creates the objects and then the rules, and waits until all are in force. Returns the status of each call. */
  async install({ fixtures, limits, isTerminating, policies }: Story): Promise<ApiResponse[]> {
    const responses: ApiResponse[] = [];
    const sendAll = async (calls: readonly Call[]) => {
      for (const call of calls) responses.push(await this.#send(call));
    };
    await sendAll(fixtures);
    const tokens = responses.filter(({ body }) => getPath(body, "kind") === "TokenRequest");
    for (const [i, name] of Object.keys(tokenSpecs).entries()) {
      this.#values.set(`$TOKEN(${name})`, text(getPath(tokens[i]?.body, "status", "token")));
    }
    for (const path of ["/api/v1/nodes/node-a", `${core}/pods/mine`, `${core}/pods/theirs`]) {
      const { body } = await this.#send({ method: "GET", path });
      this.#values.set(`$UID(${path.split("/").slice(-2).join("/")})`, text(getPath(body, "metadata", "uid")));
    }
    await sendAll(limits);
    await this.#awaitLimits();
    if (isTerminating) await this.#send({ method: "DELETE", path: core });
    await sendAll(policies);
    await this.#awaitPolicies();
    return responses;
  }

  async play({ call }: Step, carrier?: Carrier): Promise<Outcome> {
    this.#webhook.take(this.#log);
    const response = await this.#send(call, carrier);
    const reviews = this.#webhook.take(this.#log);
    if (!changesState(call)) return { response, reviews };
    const [path = ""] = call.path.split("?");
    const target = call.method === "POST" ? `${path}/${getPath(call.body, "metadata", "name")}` : path;
    const [stored, quotas] = await Promise.all([
      this.#send({ method: "GET", path: target.replace(/\/(status|scale|resize|ephemeralcontainers)$/, "") }),
      this.#send({ method: "GET", path: `${core}/resourcequotas` }),
    ]);
    const used = items(getPath(quotas.body, "items")).map((each) => getPath(each, "status", "used"));
    return { response, reviews, state: { stored: stored.code === 200 ? stored.body : stored.code, used } };
  }

  /** Removes what would slow later stories down. */
  async uninstall(): Promise<void> {
    for (const path of [...configurations.map((each) => `${admission}/${each}`), `${rbac}/clusterrolebindings`]) {
      await this.#send({ method: "DELETE", path: `${path}?labelSelector=story%3D$NS` });
    }
  }

  get #log(): string {
    return `${this.#side.name}-${this.#namespace}`;
  }

  #send(call: Call, carrier?: Carrier): Promise<ApiResponse> {
    const filled = JSON.stringify(call).replaceAll("$NS", this.#namespace)
      .replace(/\$(UID|TOKEN)\([^)]*\)/g, (key) => this.#values.get(key) ?? key)
      .replace(
        /"\$HOOK\((\w+)\/(\w+)\)"/g,
        (_, hook, behaviour) => JSON.stringify(this.#webhook.clientConfig(this.#log, hook, behaviour)),
      );
    return this.#side.send(JSON.parse(filled), carrier);
  }

  async #until(call: Call, isInForce: (response: ApiResponse) => boolean): Promise<void> {
    let last: ApiResponse | undefined;
    const description = () => `${this.#log}: ${call.path}, last answered ${JSON.stringify(last)}`;
    await until(async () => isInForce(last = await this.#send(call)), { ...probeWait, description });
  }

  /** A cache that has the last object of a kind has all earlier ones, so each probe looks for one made last. */
  async #awaitLimits(): Promise<void> {
    const hard = { "count/podtemplates": "0" };
    const grant = (path: string, user: string) =>
      post(`${rbac}/${path}`, {
        metadata: { name: user, labels: { story: "$NS" } },
        roleRef: { kind: "ClusterRole", name: "secret-reader" },
        subjects: [{ kind: "User", name: user }],
      });
    const read = (path: string, user: string): Call => (
      { method: "GET", path, headers: [["impersonate-user", user], ["impersonate-group", "system:nodes"]] }
    );
    const grants = [grant("clusterrolebindings", "$NS-everywhere"), grant("namespaces/$NS/rolebindings", "$NS-here")];
    for (const call of [...quota("probe", { hard }, { hard, used: hard }), ...grants]) await this.#send(call);
    const template = { spec: { containers: [{ name: "a", image: "a" }] } };
    await this.#until(
      post(`${core}/podtemplates?dryRun=All`, { metadata: { name: "probe" }, template }),
      ({ body }) => text(getPath(body, "message")).includes("exceeded quota"),
    );
    for (const user of ["$NS-everywhere", "$NS-here"]) {
      await this.#until(read(`${core}/secrets/own`, user), ({ code }) => code === 200);
    }
    await this.#until(read(`${core}/pods/mine`, "system:node:node-a"), ({ code }) => code === 200);
  }

  /** The probe is a RuntimeClass, which none of the story's rules matches, and which gets three warnings. */
  async #awaitPolicies(): Promise<void> {
    const rules = [{
      apiGroups: ["node.k8s.io"],
      apiVersions: ["v1"],
      operations: ["*"],
      resources: ["runtimeclasses"],
    }];
    const objectSelector = { matchLabels: { story: "$NS" } };
    const probes = [
      configuration("validatingadmissionpolicies", "probe", {
        spec: { matchConstraints: { objectSelector, resourceRules: rules }, validations: [{ expression: "false" }] },
      }),
      configuration("validatingadmissionpolicybindings", "probe", {
        spec: { policyName: "$NS-probe", validationActions: ["Warn"] },
      }),
      ...["mutating", "validating"].map((type) =>
        configuration(`${type}webhookconfigurations`, "probe", {
          webhooks: [webhook(type, "warn", { rules, objectSelector })],
        })
      ),
    ];
    for (const call of probes) await this.#send(call);
    const probe = { metadata: { name: "probe", labels: { story: "$NS" } }, handler: "a" };
    await this.#until(
      post("/apis/node.k8s.io/v1/runtimeclasses?dryRun=All", probe),
      ({ warnings }) => warnings.length === 3,
    );
  }
}
