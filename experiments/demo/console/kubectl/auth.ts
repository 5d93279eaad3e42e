import type { SelfSubjectAccessReview } from "../../../../api/gen/types.ts";
import { pathOf, selfSubjectAccessReviews } from "../../../../api/resources.ts";
import { CommandError, needsInstalledVersion } from "../types.ts";
import { discover, tryFindResource } from "./discovery.ts";
import { kubectlError } from "./errors.ts";
import { allNamespacesFlag } from "./selection.ts";
import { impersonationFlag, type KubectlCommand } from "./session.ts";

export const standardVerbs: readonly string[] = "* get list watch create update patch delete deletecollection proxy"
  .split(" ");

export const canI: KubectlCommand = {
  summary: "ask whether the roles allow an action",
  examples: ["auth can-i list pods --as=system:serviceaccount:default:robot"],
  flags: { ...allNamespacesFlag, ...impersonationFlag, subresource: { value: "<name>" } },
  async run(session) {
    const { given } = session;
    const [verb = "", target = ""] = given.operands;
    if (given.operands.length !== 2) {
      throw kubectlError(
        "you must specify two arguments: verb resource or verb resource/resourceName.\nSee 'kubectl auth can-i -h' for help and examples.",
      );
    }
    const [word = "", ...name] = target.split("/");
    if (word === "" || !standardVerbs.includes(verb)) throw needsInstalledVersion(`Asking about ${verb} ${target}`);
    const info = tryFindResource(await discover(session), word);
    const { group = "", resource = word } = info ?? {};
    const namespace = given.isSet("allNamespaces") ? "" : session.namespace;
    if (info === undefined && word !== "*") session.warn(`the server doesn't have a resource type '${word}'\n`);
    if (info?.namespaced === false && namespace !== "") {
      session.warn(`resource '${resource}' is not namespace scoped${group && ` in group '${group}'`}\n`);
    }
    const resourceAttributes = {
      namespace,
      verb,
      group,
      resource,
      name: name.join("/"),
      subresource: given.text("subresource") ?? "",
    };
    const { status } = await session.request<SelfSubjectAccessReview>("POST", pathOf(selfSubjectAccessReviews), {
      body: { spec: { resourceAttributes } },
    });
    if (status?.allowed) return session.print("yes");
    session.print(["no", status?.reason, status?.evaluationError].filter(Boolean).join(" - "));
    throw new CommandError("");
  },
};
