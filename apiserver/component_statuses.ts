import { matchesFields, parseFieldSelector } from "../api/fields.ts";
import { asRecord, getPath, items, type Json, numberOrZero, text } from "../api/json_value.ts";
import { matchesSelector, parseSelector } from "../api/labels.ts";
import { leases } from "../api/resources.ts";
import { methodNotAllowed, notFound } from "../api/status.ts";
import { columns, type Printer } from "../api/table/columns.ts";
import { deprecationOf } from "../api/versions/apis.ts";
import type { Clock } from "../platform/mod.ts";
import type { ResourceCatalog } from "./catalog.ts";
import { type Exchange, noteDeprecation } from "./exchange.ts";
import type { QuorumCheck } from "./quorum_check.ts";
import type { ObjectDeps, ReadDeps } from "./registry/context.ts";
import { respondValue } from "./registry/output.ts";
import { mapSelectorError } from "./registry/selection.ts";
import type { ResourceRequest } from "./request_info.ts";
import { negotiateResponse } from "./resource_handler.ts";
import { table } from "./table/table.ts";

type Deps = ObjectDeps & ReadDeps & {
  readonly clock: Clock;
  readonly catalog: ResourceCatalog;
  readonly quorum: QuorumCheck;
};

const printer: Printer = {
  columns: columns("Name", "Status", "Message", "Error"),
  cells(object) {
    const { status, message, error } = asRecord(items(object["conditions"])[0]);
    const name = text(getPath(object, "metadata", "name"));
    return [name, status === "True" ? "Healthy" : "Unhealthy", text(message), text(error)];
  },
};

/** Serves `kubectl get componentstatuses`. Health comes from leader Leases, where upstream probes local ports. */
export async function handleComponentStatuses(
  needs: Deps,
  exchange: Exchange,
  request: ResourceRequest,
): Promise<Response> {
  noteDeprecation(exchange, deprecationOf(needs.catalog.features, request.info));
  if (request.verb === "watch") throw methodNotAllowed(request.info, "watch");
  const negotiated = negotiateResponse(exchange);
  const labels = mapSelectorError(() => parseSelector(request.query.get("labelSelector") ?? ""));
  const fields = mapSelectorError(() => parseFieldSelector(request.query.get("fieldSelector") ?? ""));
  const isSelected = (name: string) =>
    request.name !== ""
      ? name === request.name
      : matchesSelector(labels, {}) && matchesFields(fields, (field) => field === "metadata.name" ? name : "");
  await needs.quorum.refresh();
  const found = Object.entries({
    "controller-manager": leaderProblem(needs, "kube-controller-manager"),
    // A built-in scheduler without the default profile has a Lease of its own.
    scheduler: leaderProblem(needs, "sauropod-scheduler") && leaderProblem(needs, "kube-scheduler"),
    "etcd-0": needs.quorum.hasQuorum ? "" : "the store cannot be reached",
  }).filter(([name]) => isSelected(name)).map(([name, problem]) => statusOf(name, problem));
  if (request.name !== "" && found.length === 0) {
    throw notFound({ group: "", resource: "componentstatus" }, request.name);
  }
  if (negotiated.shape === "table") {
    const apiVersion = `meta.k8s.io/${negotiated.metaVersion}`;
    return respondValue(200, table(found, {}, { printer, apiVersion, include: "Metadata", now: 0 }), negotiated);
  }
  const value = request.name === ""
    ? { kind: "ComponentStatusList", apiVersion: "v1", metadata: {}, items: found }
    : { kind: "ComponentStatus", apiVersion: "v1", ...found[0] };
  return respondValue(200, value, negotiated);
}

function statusOf(name: string, problem: string): Json {
  const condition = { type: "Healthy", status: problem === "" ? "True" : "False", message: problem || "ok" };
  return { metadata: { name }, conditions: [condition] };
}

/** Returns an error message if the component has no current leader, or else "". */
function leaderProblem(needs: Deps, lease: string): string {
  const spec = asRecord(getPath(needs.strategy(leases).cache.get("kube-system", lease)?.parsed, "spec"));
  const expiresAt = Date.parse(text(spec["renewTime"])) + numberOrZero(spec["leaseDurationSeconds"]) * 1000;
  return text(spec["holderIdentity"]) !== "" && expiresAt > needs.clock.now()
    ? ""
    : `no leader holds the Lease ${lease}`;
}
