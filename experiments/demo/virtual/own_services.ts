/** Draws the Services that a reader or a lesson creates, and sends requests to them. */
import type { ServiceView } from "../../../addons/dashboard/demo_types.ts";
import type { Service } from "../../../api/gen/types.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import type { Model } from "../images/types.ts";
import { serviceViewOf } from "../stage_view.ts";
import type { Story } from "../story.ts";

/** Further Services are drawn without requests. */
const maxServicesWithRequests = 12;
const pace = { rate: 10, timeoutMs: 2_000 };
/** These are the ports of well-known servers that do not speak HTTP. They only get connections. */
const plainTcpPorts: readonly unknown[] = [22, 25, 53, 443, 3306, 5432, 5672, 6379, 9092, 11211, 27017];

function keyOf({ metadata }: Pick<Service, "metadata">): string {
  return `${metadata?.namespace ?? "default"}/${metadata?.name}`;
}

export class OwnServices {
  readonly #story: Story;
  readonly #others: ReadonlySet<string>;
  readonly #streams = new Map<string, { readonly port: number; readonly sending: Promise<AsyncDisposable> }>();

  /** @param planned the objects among which the plan has chosen those that get requests */
  constructor(story: Story, planned: readonly ManifestObject[]) {
    const services = planned.filter(({ object }) => object.kind === "Service");
    this.#story = story;
    this.#others = new Set(["default/kubernetes", ...services.map(({ object }) => keyOf(object))]);
  }

  start(): void {
    const { services } = this.#story.view;
    const update = (service: Readonly<Service>) => this.#update(keyOf(service));
    services.subscribe({ added: update, updated: update, deleted: update });
    services.list().forEach(update);
  }

  #isOwn(key: string): boolean {
    return !this.#others.has(key) && !key.startsWith("kube-");
  }

  #update(key: string): void {
    const { view, traffic } = this.#story;
    const { metadata: { namespace = "", name = "" } = {}, spec } = view.services.get(key) ?? {};
    const first = spec?.type === "ExternalName" ? undefined : spec?.ports?.find(({ protocol }) => protocol === "TCP");
    const before = this.#streams.get(key);
    if (!this.#isOwn(key) || before?.port === first?.port) return;
    this.#streams.delete(key);
    const stopped = Promise.resolve(before?.sending).then((stream) => stream?.[Symbol.asyncDispose]());
    if (first === undefined || this.#streams.size >= maxServicesWithRequests) return;
    const sending = stopped.then(() =>
      traffic.send({
        ...pace,
        kind: "service",
        name: `service/${namespace === "default" ? name : key}`,
        line: 0,
        namespace,
        target: name,
        port: `${first.port}`,
        protocol: plainTcpPorts.includes(first.port) || plainTcpPorts.includes(first.targetPort) ? "tcp" : "http",
        host: undefined,
        path: undefined,
        keepAlive: false,
      }, { isReadersOwn: true })
    );
    this.#streams.set(key, { port: first.port, sending });
  }

  /** Adds those that get no requests to the story's Services, and marks those whose responses are not modelled. */
  views(served: readonly ServiceView[], model: Model): ServiceView[] {
    const { view } = this.#story;
    const servedKeys = new Set(served.map(({ namespace, name }) => `${namespace}/${name}`));
    const idle = view.services.list().filter((each) => this.#isOwn(keyOf(each)) && !servedKeys.has(keyOf(each)))
      .map(({ metadata: { namespace = "", name = "" } = {} }): ServiceView => ({
        ...serviceViewOf(view, { namespace, name }, ""),
        problem: { sentence: "getsNoRequests", values: [], tone: "plain" },
      }));
    const isModelled = ({ namespace, pods }: ServiceView) =>
      pods.every((name) => model.notModelled(view.pods.get(`${namespace}/${name}`) ?? {}).length === 0);
    const mark = { sentence: "responsesNotModelled", values: [], tone: "warn" } as const;
    return [...served.map((each) => each.problem || isModelled(each) ? each : { ...each, problem: mark }), ...idle];
  }
}
