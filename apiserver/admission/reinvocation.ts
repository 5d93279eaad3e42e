import { clone, equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";

/**
 * The state of one write's mutating admission. If a policy or a webhook changes the object, all plug-ins run a second
 * time, so that an injected container gets its token and its default limits.
 * @see kubernetes staging/src/k8s.io/apiserver/pkg/admission/reinvocation.go
 */
export class Reinvocation {
  isNeeded = false;
  isSecondRound = false;
  #policies: Invocations | undefined;
  #webhooks: Invocations | undefined;

  get policies(): Invocations {
    return this.#policies ??= new Invocations(this);
  }

  get webhooks(): Invocations {
    return this.#webhooks ??= new Invocations(this);
  }
}

/** Tracks which policies, or which webhooks, have `reinvocationPolicy: IfNeeded` and have not seen the latest object. */
export class Invocations {
  readonly #write: Reinvocation;
  readonly #invoked = new Set<string>();
  readonly #due = new Set<string>();
  #output: KubeObject | null = null;

  constructor(write: Reinvocation) {
    this.#write = write;
  }

  /** Notes the object before the first of them runs, since other plug-ins may have changed it after the last. */
  begin(object: KubeObject | null): void {
    if (this.#write.isSecondRound && !equalJson(object, this.#output)) this.noteChange();
  }

  end(object: KubeObject | null): void {
    if (this.#invoked.size > 0) this.#output = clone(object);
  }

  isDue(key: string): boolean {
    return !this.#write.isSecondRound || this.#due.has(key);
  }

  noteChange(): void {
    this.#write.isNeeded = true;
    for (const key of this.#invoked) this.#due.add(key);
  }

  noteInvocation(key: string, reinvocationPolicy: string | undefined): void {
    if (reinvocationPolicy === "IfNeeded") this.#invoked.add(key);
  }
}
