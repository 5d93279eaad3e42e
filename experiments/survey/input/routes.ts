/** Finds the Ingresses, Gateway routes and admission webhooks that lead to Services. */
import type { Ingress, ValidatingWebhook, ValidatingWebhookConfiguration } from "../../../api/gen/types.ts";
import { asRecord, getPath, text } from "../../../api/json_value.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { objectText } from "../../input/portable.ts";
import { groupOf } from "../../objects/objects.ts";
import { type Named, named, namedOfKind, type Workload } from "./application.ts";

export interface Route {
  readonly from: Named;
  /** The Service's name in reports, and the number or name of its port. */
  readonly service: string;
  readonly port: number | string | undefined;
}

export interface Webhook extends Route {
  readonly from: Named<ValidatingWebhookConfiguration>;
  readonly hook: ValidatingWebhook;
}

export function routesOf(objects: readonly ManifestObject[]): Route[] {
  const ofIngresses = namedOfKind<Ingress>(objects, "Ingress").flatMap((from) => {
    const { defaultBackend, rules = [] } = from.object.spec ?? {};
    const backends = [defaultBackend, ...rules.flatMap(({ http }) => http?.paths.map(({ backend }) => backend) ?? [])];
    // The load balancer controller of AWS reads such a backend from an annotation.
    return backends.flatMap((each) => each?.service ?? []).filter(({ port }) => port?.name !== "use-annotation")
      .map(({ name, port }) => ({
        from,
        service: objectText("service", { namespace: from.namespace, name }),
        port: port?.name ?? port?.number,
      }));
  });
  const isRoute = ({ object }: ManifestObject) =>
    groupOf(object) === "gateway.networking.k8s.io" && /Route$/.test(object.kind ?? "");
  const ofGateways = objects.filter(isRoute).map(named).flatMap((from) =>
    [getPath(from.object, "spec", "rules") ?? []].flat().flatMap((rule) => getPath(rule, "backendRefs") ?? []).map(
      asRecord,
    )
      .filter(({ kind = "Service", group = "" }) => kind === "Service" && group === "")
      .map(({ name, namespace, port }) => ({
        from,
        service: objectText("service", { namespace: text(namespace) || from.namespace, name: text(name) }),
        port: typeof port === "number" ? port : undefined,
      }))
  );
  return [...ofIngresses, ...ofGateways];
}

export function webhooksOf(objects: readonly ManifestObject[]): Webhook[] {
  // Both kinds have the fields that are read.
  return ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"]
    .flatMap((kind) => namedOfKind<ValidatingWebhookConfiguration>(objects, kind)).flatMap((from) =>
      (from.object.webhooks ?? []).flatMap((hook) => {
        const { service } = hook.clientConfig;
        return service === undefined
          ? []
          : [{ from, hook, service: objectText("service", service), port: service.port }];
      })
    );
}

/** Returns the webhooks that a workload serves, and without whose answer the API refuses to create a pod. */
export function podWebhooksOf({ services }: Workload, webhooks: readonly Webhook[]): Webhook[] {
  const lists = (list: readonly string[] = [], ...items: string[]) =>
    [...items, "*"].some((each) => list.includes(each));
  return webhooks.filter(({ service, hook }) =>
    services.some(({ name }) => name === service) && hook.failurePolicy !== "Ignore" &&
    hook.rules?.some(({ operations, apiGroups, resources }) =>
      lists(operations, "CREATE") && lists(apiGroups, "") && lists(resources, "pods", "*/*")
    )
  );
}
