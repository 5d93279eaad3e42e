/** Draws a story: its objects, its rules, and about a hundred requests with their identities and roles. */
import { createHash } from "node:crypto";
import type { Json } from "../../../api/json_value.ts";
import { type Action, drawAction, type Right, rightFor } from "./actions.ts";
import { Draw } from "./draw.ts";
import { core, post, rbac, storyFixtures, tokenSpecs, wideGroup } from "./fixtures.ts";
import { drawLimits } from "./limits.ts";
import { drawNodeAction } from "./node_actions.ts";
import { drawPoliciesAndWebhooks } from "./policies.ts";
import { type Call, type Carrier, carriers, type Line } from "./sides.ts";

export interface Step {
  /** The sort of identity, which is the row of the table. */
  readonly identity: string;
  readonly call: Call;
  readonly carrier: Carrier;
}

export interface Story {
  readonly fixtures: readonly Call[];
  /** These are named by their content, so that stories share them. */
  readonly clusterRoles: ReadonlyMap<string, Call>;
  /** The bindings and the rules of the built-in plug-ins. */
  readonly limits: readonly Call[];
  readonly isTerminating: boolean;
  readonly policies: readonly Call[];
  readonly steps: readonly Step[];
}

export interface StorySettings {
  readonly hasDevices: boolean;
  readonly certificateRequests: readonly string[];
}

const stepsPerStory = 100;

/** Collects the subjects of each right, in one of the forms in which a rule can grant it. */
class Grants {
  readonly clusterRoles = new Map<string, Call>();
  readonly #bindings = new Map<string, Json[]>();
  readonly #draw: Draw;

  constructor(draw: Draw) {
    this.#draw = draw;
  }

  add(subject: Json, { verb, group, resource, name, isClusterWide = false }: Right): void {
    const draw = this.#draw;
    const isNamed = name !== undefined && !name.startsWith("new-") && !name.includes("$") && draw.chance(0.4);
    const rule = {
      verbs: [verb],
      apiGroups: [group],
      resources: [draw.chance(0.1) ? resource.replace(/^\w+/, "*") : resource],
      ...isNamed ? { resourceNames: [name] } : {},
    };
    const role = `right-${createHash("sha256").update(JSON.stringify(rule)).digest("hex").slice(0, 12)}`;
    this.clusterRoles.set(role, post(`${rbac}/clusterroles`, { metadata: { name: role }, rules: [rule] }));
    this.#bindings.getOrInsert(`${isClusterWide ? "clusterrolebindings" : "namespaces/$NS/rolebindings"} ${role}`, [])
      .push(subject);
  }

  bindings(): Call[] {
    return [...this.#bindings].map(([key, subjects]) => {
      const [path, name] = key.split(" ");
      const metadata = { name: `$NS-${name}`, labels: { story: "$NS" } };
      return post(`${rbac}/${path}`, { metadata, roleRef: { kind: "ClusterRole", name }, subjects });
    });
  }
}

const robot = { kind: "ServiceAccount", name: "robot", namespace: "$NS" };

function impersonating(user: string, ...groups: readonly string[]): Line[] {
  return [["impersonate-user", user], ...groups.map((group): Line => ["impersonate-group", group])];
}

/** Returns the rights without one of them, or with a similar one in its place. */
function withoutOne(draw: Draw, rights: readonly Right[]): Right[] {
  const lost = draw.one(...rights);
  const similar = draw.one<Right[]>(
    [],
    [{ ...lost, verb: lost.verb === "get" ? "list" : "get" }],
    [{
      ...lost,
      resource: lost.resource.includes("/") ? lost.resource.replace(/\/.*/, "") : `${lost.resource}/status`,
    }],
    [{ ...lost, isClusterWide: false, name: "other" }],
  );
  return [...rights.filter((each) => each !== lost), ...similar];
}

function drawIdentity(draw: Draw, grants: Grants, { call, rights = [] }: Action, index: number): [string, Line[]] {
  const needed = [rightFor(call), ...rights];
  const user = `user-${index}-$NS`;
  const group = `cn=${user},ou=groups`;
  const token: Line = ["authorization", `Bearer $TOKEN(${draw.one(...Object.keys(tokenSpecs))})`];
  const holding = (held: readonly Right[]): Line[] => {
    const isByGroup = draw.chance(0.2);
    for (const right of held) {
      grants.add(isByGroup ? { kind: "Group", name: group } : { kind: "User", name: user }, right);
    }
    return isByGroup ? impersonating(user, "staff", group) : impersonating(user);
  };
  const kind = draw.one(
    "administrator",
    ...Array(5).fill("least role"),
    "lesser role",
    "lesser role",
    "token",
    "impersonator",
  );
  switch (kind) {
    case "least role":
      return [kind, holding(needed)];
    case "lesser role":
      return [kind, holding(withoutOne(draw, needed))];
    case "token":
      if (draw.chance(0.7)) { for (const right of needed) grants.add(robot, right); }
      return [kind, [token]];
    case "impersonator": {
      const more = draw.some<Line>(0, 2, [["impersonate-uid", "7"], ["impersonate-extra-scopes", "a, b"]]);
      const target = draw.one(holding(needed), holding(needed), impersonating("system:serviceaccount:$NS:default"));
      return [kind, [token, ...target, ...more]];
    }
    default:
      return [kind, []];
  }
}

export function drawStory(seed: number, { hasDevices, certificateRequests }: StorySettings): Story {
  const draw = new Draw(seed);
  const grants = new Grants(draw);
  const impersonable = [["", "users"], ["", "groups"], ["", "serviceaccounts"]]
    .concat([["authentication.k8s.io", "uids"], ["authentication.k8s.io", "userextras/scopes"]]);
  for (const [group = "", resource = ""] of draw.some(3, 5, impersonable)) {
    grants.add(robot, { verb: "impersonate", group, resource, isClusterWide: true });
  }
  const steps = draw.times(stepsPerStory, stepsPerStory, (index): Step => {
    const carrier = draw.one(...carriers);
    if (draw.chance(0.01)) {
      const headers = impersonating("prober", draw.one("staff", "system:monitoring"));
      const path = draw.one("/livez", "/livez/ping", "/readyz/ping", "/healthz/log");
      return { identity: "prober", call: { method: "GET", path, headers }, carrier };
    }
    if (draw.chance(0.25)) {
      // With every right, only NodeRestriction stands between a kubelet and the objects of others.
      const isWide = draw.chance(0.3);
      const headers = impersonating("system:node:node-a", "system:nodes", ...isWide ? [wideGroup] : []);
      const call = { ...drawNodeAction(draw, certificateRequests, hasDevices), headers };
      return { identity: isWide ? "node with roles" : "node", call, carrier };
    }
    const action = drawAction(draw, `new-${index}`, hasDevices);
    const [identity, headers] = drawIdentity(draw, grants, action, index);
    return { identity, call: { ...action.call, headers }, carrier };
  });
  const tokens = Object.values(tokenSpecs).map((spec) => post(`${core}/serviceaccounts/robot/token`, { spec }));
  return {
    fixtures: [...storyFixtures(draw, hasDevices), ...tokens, { method: "DELETE", path: `${core}/secrets/revoked` }],
    clusterRoles: grants.clusterRoles,
    limits: [...drawLimits(draw), ...grants.bindings()],
    isTerminating: draw.chance(0.1),
    policies: drawPoliciesAndWebhooks(draw),
    steps,
  };
}
