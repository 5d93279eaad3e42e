import { equalJson } from "../../../api/json_value.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import type { TestServer } from "../../../apiserver/testing.ts";
import { createRestClient } from "../../../client/mod.ts";
import { inProcess } from "../../integration/in_process.ts";
import { Machines } from "./machines.ts";
import type { Stage, Story } from "./stage.ts";
import { Truth } from "./truth.ts";

interface Expectation {
  /** How things differ from it now; undefined: they do not. */
  differs(): string | undefined;
  met(): void;
  readonly lasts: boolean;
}

/** Stories under way on one stage, and what they wait for. */
export class Play {
  readonly stage: Stage;
  readonly failures: string[] = [];
  readonly directories = new Set<string>();
  running = 0;
  readonly #expectations = new Set<Expectation>();

  constructor(server: TestServer, truth: Truth) {
    const client = createRestClient(inProcess(server), { encoding: "json", userAgent: "user" });
    const place = (info: ResourceInfo, name: string) => ({
      name,
      ...(info.namespaced ? { namespace: "default" } : {}),
    });
    this.stage = {
      truth,
      client,
      directories: this.directories,
      machines: new Machines(),
      served: new Map(),
      sockets: new Map(),
      make: (info, name, object) => client.create(info, { metadata: place(info, name), ...object }),
      change: (info, name, patch) => client.patch(info, place(info, name), "merge", patch),
      reach: this.#expecting(false),
      end: this.#expecting(true),
      insist: (holds, invariant) => void (holds || this.failures.push(`broken: ${invariant}`)),
    };
  }

  begin(name: string, story: Story): void {
    this.running++;
    story(this.stage).then(() => this.running--, (error) => this.failures.push(`${name}: ${error}`));
  }

  /** Lets those go on whose wait is over. */
  wake(): void {
    for (const each of this.#expectations) {
      if (each.differs() !== undefined) continue;
      each.met();
      if (!each.lasts) this.#expectations.delete(each);
    }
  }

  unmet(): string[] {
    return [...this.#expectations].flatMap((each) => each.differs() ?? []);
  }

  #expecting(lasts: boolean): Stage["reach"] {
    return (what, look, wanted) =>
      new Promise((met) => {
        const differs = () =>
          equalJson(look(), wanted) ? undefined : `${what}: ${JSON.stringify(look())}, not ${JSON.stringify(wanted)}`;
        this.#expectations.add({ differs, met, lasts });
      });
  }
}
