import type { EndpointSlice, Ingress, IngressClass, Namespace, Secret, Service } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import * as kinds from "../../api/resources.ts";
import { errorMessage } from "../../base/errors.ts";
import { createInformer, isNotFound, keyOf } from "../../client/mod.ts";
import type { Informer, InformerDeps, InformerOptions, RestClient } from "../../client/mod.ts";
import type { TlsStreams } from "../../platform/mod.ts";
import { planGateways } from "./core/gateway/gateways.ts";
import type { GatewayLookup } from "./core/gateway/grants.ts";
import * as api from "./core/gateway/objects.ts";
import { gatewayLabel } from "./core/gateway/services.ts";
import { planIngresses } from "./core/ingresses.ts";
import { emptyPlan, type Plan } from "./core/plan.ts";
import type { Certificate } from "./core/site.ts";

export interface ControllerLocation {
  readonly namespace: string;
  /** The Service in front of the controller's pods. */
  readonly service: string;
  readonly secret: string;
}

export interface ViewDeps extends InformerDeps {
  readonly client: RestClient;
  readonly tls: TlsStreams;
  /** Compiles a regex that matches in linear time, since both patterns and inputs are untrusted. @throws SyntaxError */
  readonly compile: (expression: string) => RegExp;
}

export interface ViewListeners {
  /** Called when an input of the routing plan changes. */
  changed(): void;
  endpointsChanged(service: string): void;
  statusChanged(uid: string): void;
}

export interface ClusterView {
  readonly synced: Promise<void>;
  plan(): Plan;
  slicesOf(service: string): readonly Readonly<EndpointSlice>[];
  /** Finds an Ingress or a Gateway API object by UID. */
  find(uid: string): readonly [kinds.ResourceInfo, Readonly<KubeObject>] | undefined;
  /** Returns the Services that were created for Gateways, or none until the Gateways are known. */
  gatewayServices(): readonly Readonly<Service>[];
  service(key: string): Readonly<Service> | undefined;
  stop(): void;
}

/** Watches the objects that routing needs. A Service or Secret triggers replanning only if the last plan read it. */
export function watchCluster(home: ControllerLocation, listeners: ViewListeners, deps: ViewDeps): ClusterView {
  const informers = new Map<kinds.ResourceInfo, Informer<KubeObject>>();
  const routingInformers = new Map<kinds.ResourceInfo, Informer<KubeObject>>();
  const dependencyKeys = new Set<string>();
  const certificates = new WeakMap<Secret, Certificate | string>();

  function watch<T extends KubeObject>(
    info: kinds.ResourceInfo,
    options: InformerOptions<T>,
    on: (object: T, old?: T) => void,
  ) {
    const informer = createInformer<T>(deps.client, info, { ...options, transform: stripMetadata }, deps);
    informer.subscribe({ added: on, updated: (old, object) => on(object, old), deleted: on });
    informers.set(info, informer);
    informer.start();
    return informer;
  }
  function watchRouting<T extends KubeObject>(info: kinds.ResourceInfo): Informer<T> {
    const specVersion = ({ metadata }: T) => [metadata?.uid, metadata?.generation, metadata?.annotations];
    const indexers = { uid: (it: T) => [it.metadata?.uid ?? ""], namespace: (it: T) => [it.metadata?.namespace ?? ""] };
    const informer = watch<T>(info, { indexers }, (object, old) => {
      if (old !== undefined && equalJson(specVersion(old), specVersion(object))) {
        listeners.statusChanged(object.metadata?.uid ?? "");
      } else listeners.changed();
    });
    routingInformers.set(info, informer);
    return informer;
  }
  const notifyIfDependency = (object: KubeObject) => void (dependencyKeys.has(keyOf(object)) && listeners.changed());
  const isOfGateway = ({ metadata }: Service) =>
    metadata?.namespace === home.namespace && metadata.labels?.[gatewayLabel];

  const classes = watchRouting<IngressClass>(kinds.ingressClasses);
  const ingresses = watchRouting<Ingress>(kinds.ingresses);
  const gatewayClasses = watchRouting<api.GatewayClass>(api.gatewayClasses);
  const gateways = watchRouting<api.Gateway>(api.gateways);
  const httpRoutes = watchRouting<api.Route>(api.httpRoutes);
  const grpcRoutes = watchRouting<api.Route>(api.grpcRoutes);
  const grants = watchRouting<api.ReferenceGrant>(api.referenceGrants);
  const namespaces = watch<Namespace>(kinds.namespaces, {}, notifyIfDependency);
  const secrets = watch<Secret>(kinds.secrets, { fieldSelector: "type=kubernetes.io/tls" }, notifyIfDependency);
  const services = watch<Service>(
    kinds.services,
    { indexers: { ofGateway: (it) => isOfGateway(it) ? [""] : [] } },
    (it) => {
      if (isOfGateway(it)) listeners.changed();
      else notifyIfDependency(it);
    },
  );
  const slices = watch<EndpointSlice>(
    kinds.endpointSlices,
    { indexers: { service: (it) => [serviceOf(it)] } },
    (it, old) => {
      for (const service of new Set([it, old ?? it].map(serviceOf))) listeners.endpointsChanged(service);
    },
  );
  const gatewaysSynced = () => routingInformers.values().every(({ hasSynced }) => hasSynced);
  const gatewayServices = () => gatewaysSynced() ? services.byIndex("ofGateway", "") : [];

  function get<T extends KubeObject>(informer: Informer<T>, key: string): Readonly<T> | undefined {
    dependencyKeys.add(key);
    return informer.get(key);
  }

  function plan(): Plan {
    dependencyKeys.clear();
    const lookup: GatewayLookup = {
      service: (key) => get(services, key),
      certificate(key) {
        const secret = get(secrets, key);
        if (secret === undefined) return `Secret "${key}" of type kubernetes.io/tls not found`;
        return certificates.getOrInsertComputed(secret, () => certificateOf(secret, deps.tls));
      },
      namespaceLabels: (name) => get(namespaces, name)?.metadata?.labels,
      grantsIn: (namespace) => grants.byIndex("namespace", namespace),
      compile: deps.compile,
      own: get(services, `${home.namespace}/${home.service}`),
      nowMs: deps.clock.now(),
    };
    const newPlan = emptyPlan();
    const defaultCertificate = `${home.namespace}/${home.secret}`;
    planIngresses({ classes: classes.list(), ingresses: ingresses.list(), defaultCertificate }, lookup, newPlan);
    const routes = { httpRoutes: httpRoutes.list(), grpcRoutes: grpcRoutes.list(), services: gatewayServices() };
    if (gatewaysSynced()) {
      planGateways({ classes: gatewayClasses.list(), gateways: gateways.list(), ...routes }, lookup, newPlan);
    }
    return newPlan;
  }

  /** Waits for an informer to sync, unless its Gateway API kind is not installed: that must not block Ingresses. */
  async function synced([info, informer]: [kinds.ResourceInfo, Informer<KubeObject>]): Promise<void> {
    const isMissing = info.group === api.group &&
      await deps.client.list(info, { limit: 1 }).then(() => false, isNotFound);
    if (isMissing) void informer.synced.then(listeners.changed);
    else await informer.synced;
  }

  return {
    synced: Promise.all([...informers].map(synced)).then(() => {}),
    plan,
    slicesOf: (service) => slices.byIndex("service", service),
    find: (uid) =>
      [...routingInformers].flatMap(([info, each]) => each.byIndex("uid", uid).map((it) => [info, it] as const))[0],
    gatewayServices,
    service: (key) => services.get(key),
    stop: () => informers.forEach((each) => each.stop()),
  };
}

function stripMetadata<T extends KubeObject>(object: T): T {
  const { managedFields: _, ...metadata } = object.metadata ?? {};
  return { ...object, metadata };
}

function serviceOf({ metadata }: Readonly<EndpointSlice>): string {
  return `${metadata?.namespace}/${metadata?.labels?.["kubernetes.io/service-name"] ?? ""}`;
}

function certificateOf(secret: Readonly<Secret>, tls: TlsStreams): Certificate | string {
  try {
    const pair = { cert: atob(secret.data?.["tls.crt"] ?? ""), key: atob(secret.data?.["tls.key"] ?? "") };
    return { ...pair, ...tls.inspect(pair) };
  } catch (error) {
    return `Secret "${keyOf(secret)}": ${errorMessage(error)}`;
  }
}
