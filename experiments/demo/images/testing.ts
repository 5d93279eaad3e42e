import type { Container, ContainerStatus, Pod, PodSpec } from "../../../api/gen/types.ts";
import { must } from "../../../base/assert.ts";
import { virtualSubject } from "../../engine/subjects/virtual.ts";
import { manifest, TestConsole } from "../console/testing.ts";
import { readSitePlan } from "../site.ts";
import { ModelledCluster } from "./model.ts";

const { request } = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {});

/** A terminal on a cluster with modelled containers. */
export class ModelConsole extends TestConsole {
  /** Runs a test in virtual time. */
  static async with(isAbridged: boolean, test: (cluster: ModelConsole, model: ModelledCluster) => Promise<void>) {
    const model = await ModelledCluster.create([], 1);
    await model.loadShell();
    await using subject = await virtualSubject(request, [], 1, { model, isAbridged });
    using cluster = new ModelConsole(subject, model);
    await subject.drive(async () => {
      model.connect(subject, cluster.view);
      await cluster.view.start();
      await test(cluster, model);
    });
  }

  apply(...objects: readonly object[]): Promise<string> {
    this.files.set("test.yaml", manifest(...objects));
    return this.ok("kubectl apply -f test.yaml");
  }

  wait(seconds: number): Promise<void> {
    return this.subject.platform.timers.sleep(seconds * 1_000);
  }

  pod(name: string): Readonly<Pod> {
    return must(this.view.pods.get(`default/${name}`), `the pod ${name} exists`);
  }

  /** Returns the status of a pod's last container. */
  status(name: string): ContainerStatus {
    return must(this.pod(name).status?.containerStatuses?.at(-1), `the pod ${name} has a status`);
  }

  /** Returns the output of a command line, whether or not it fails. */
  async text(line: string): Promise<string> {
    return (await this.run(line)).text;
  }
}

export function object(kind: string, name: string, fields: object): object {
  return { apiVersion: "v1", kind, metadata: { name, labels: { app: name } }, ...fields };
}

export function pod(name: string, container: Partial<Container>, spec: Partial<PodSpec> = {}): object {
  const containers = [{ name: "main", image: "nginx", ...container }, ...spec.containers ?? []];
  return object("Pod", name, { spec: { ...spec, containers } });
}

export function script(text: string): Partial<Container> {
  return { image: "busybox:1.36", command: ["sh", "-c", text] };
}

export function service(name: string, port: number, spec: object = {}): object {
  return object("Service", name, { spec: { selector: { app: name }, ports: [{ port }], ...spec } });
}
