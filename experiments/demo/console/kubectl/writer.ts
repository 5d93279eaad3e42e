/** Sends the changes of a command, and reports them, as `--dry-run` and `--output` ask. */
import { asRecord, clone, equalJson, getPath } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { pathOf } from "../../../../api/resources.ts";
import { maxQuickReplicas } from "../limits.ts";
import { kubectlError } from "./errors.ts";
import { missingComponentOf } from "./not_modelled.ts";
import { formatOf, outputFlags, type Printer, printerOf, withoutManagedFields } from "./output/printer.ts";
import { podTemplateOf } from "./pod_template.ts";
import { type Found, nameText, targetOf } from "./selection.ts";
import type { KubectlSession } from "./session.ts";
import { patchTypeOf, threeWayPatch } from "./three_way_patch.ts";

export const dryRunFlag = { dryRun: { value: "=client|server", implied: "unchanged" } } as const;
export const writeFlags = { ...dryRunFlag, ...outputFlags } as const;

export const patchContentTypes = {
  json: "application/json-patch+json",
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  apply: "application/apply-patch+yaml",
} as const;

interface WriteOptions {
  /** Whether the server refuses unknown fields. */
  readonly isStrict?: boolean;
  readonly manager?: string;
  readonly subresource?: string;
}

export class Writer {
  readonly dryRun: "none" | "client" | "server";
  readonly printer: Printer | null;
  readonly #session: KubectlSession;

  /** @throws CommandError for a wrong flag, so that nothing is changed then */
  constructor(session: KubectlSession) {
    this.#session = session;
    const dryRun = session.given.text("dryRun") ?? "none";
    if (dryRun === "none" || dryRun === "client" || dryRun === "server") this.dryRun = dryRun;
    else if (["unchanged", "true", "false"].includes(dryRun)) {
      this.dryRun = dryRun === "false" ? "none" : "client";
      const problem = dryRun === "unchanged" ? " is deprecated" : `=${dryRun} is deprecated (boolean value)`;
      session.printError(`--dry-run${problem} and can be replaced with --dry-run=${this.dryRun}.`);
    } else throw kubectlError(`Invalid dry-run value (${dryRun}). Must be "none", "server", or "client".`);
    this.printer = printerOf(session);
  }

  /** The end of a report's line. */
  get suffix(): string {
    return { none: "", client: " (dry run)", server: " (server dry run)" }[this.dryRun];
  }

  create(found: Found, options: WriteOptions = { isStrict: true }): Promise<Found> {
    return this.#send("POST", found, { body: found.object }, options);
  }

  replace(found: Found): Promise<Found> {
    return this.#send("PUT", found, { body: found.object }, { isStrict: true });
  }

  patch(found: Found, type: keyof typeof patchContentTypes, body: object, options: WriteOptions = {}): Promise<Found> {
    return this.#send("PATCH", found, { body, contentType: patchContentTypes[type] }, options);
  }

  /** Lets `change` edit a copy of the object, and sends the difference. @returns null if there is none */
  async edit(
    { info, object }: Found,
    change: (copy: KubeObject) => void,
    options?: WriteOptions,
  ): Promise<Found | null> {
    const edited = clone(object);
    change(edited);
    if (equalJson(object, edited)) return null;
    if (this.dryRun === "client") return { info, object: edited };
    const patch = threeWayPatch({ original: object, current: object, wanted: asRecord(edited) }, info.type);
    return await this.patch({ info, object }, patchTypeOf(info), patch, options);
  }

  report(found: Found, outcome: string, suffix = this.suffix): void {
    if (this.printer !== null) return this.printer(withoutManagedFields(found.object));
    this.#session.print(nameText(found) + (formatOf(this.#session).format === "name" ? "" : ` ${outcome}${suffix}`));
  }

  async #send(
    method: string,
    found: Found,
    content: { readonly body: object; readonly contentType?: string },
    { isStrict, manager, subresource }: WriteOptions,
  ): Promise<Found> {
    if (this.dryRun === "client") return found;
    const session = this.#session;
    const { name, namespace } = targetOf(found.object);
    const query = new URLSearchParams({
      fieldManager: manager ?? session.name.split(" ", 2).join("-"),
      ...isStrict && { fieldValidation: "Strict" },
      ...this.dryRun === "server" && { dryRun: "All" },
      ...content.contentType === patchContentTypes.apply && { force: "true" },
    });
    const path = pathOf(found.info, namespace || session.namespace, method === "POST" ? undefined : name, subresource);
    const written = { ...found, object: await session.request<KubeObject>(method, `${path}?${query}`, content) };
    const missing = method === "POST" && session.context.model && missingComponentOf(written);
    if (missing) session.warn(`${nameText(written)}: ${missing}`);
    if (Number(getPath(written.object, "spec", "replicas")) > maxQuickReplicas) {
      session.warn(`more than ${maxQuickReplicas} replicas slow down this page. Scale down, or press Start over.`);
    }
    const template = podTemplateOf(written.object);
    if (
      template !== undefined && (method !== "PATCH" || !equalJson(template.spec, podTemplateOf(found.object)?.spec))
    ) {
      for (const text of session.context.model?.notModelled(template) ?? []) {
        session.warn(`${nameText(written)}: ${text}`);
      }
    }
    return written;
  }
}
